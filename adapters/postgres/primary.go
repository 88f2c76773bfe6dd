package postgres

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/lib/pq"

	"github.com/motcua/motcua/engine/store"
)

// This file chooses the primary among the hosts in Config.URL. PostgreSQL increases its timeline number whenever a
// standby is promoted. If the old primary boots again, it accepts writes on the earlier timeline, and using it would
// fork the history. A store therefore uses the host with the latest timeline, and never returns to an earlier timeline.

// straggleTimeout is how long the search for the primary waits for the remaining hosts, after a usable host has
// responded.
const straggleTimeout = 2 * time.Second

var errNoPrimary = fmt.Errorf("%w: cannot identify a single most recent primary among the hosts", store.ErrUnavailable)

// host is a database server to which the store can connect. Its name is used only in error messages.
type host struct {
	name      string
	connector driver.Connector
}

// splitHosts splits a database URL that lists several servers into one host per server. The store can then ask each
// server whether it is the current primary. The dsn parameter is a URL from completeURL. The timeout limits how long a
// connection waits for data from the server.
//
// If splitting is unnecessary or impossible, the result is a single host with the whole URL.
func splitHosts(dsn string, timeout time.Duration) ([]host, error) {
	parsed, err := url.Parse(dsn)
	if err != nil {
		return nil, err
	}
	params := parsed.Query()
	names := strings.Split(params.Get("host"), ",")
	ports := strings.Split(params.Get("port"), ",")

	// Leave the choice of server to the driver, unless the URL asks for the primary among several hosts. Also leave it
	// to the driver if hostaddr is set, because the driver then ignores the host names.
	wanted := params.Get("target_session_attrs")
	wantsPrimary := wanted == "read-write" || wanted == "primary"
	if len(names) == 1 || !wantsPrimary || params.Has("hostaddr") {
		// The name is only for error messages. A URL gives its host either before the path or as a parameter, so join
		// both.
		only, err := newHost(parsed.Host+params.Get("host"), dsn, timeout)
		if err != nil {
			return nil, err
		}
		return []host{only}, nil
	}
	if len(ports) > 1 && len(ports) != len(names) {
		return nil, fmt.Errorf("there are %d hosts, but %d ports", len(names), len(ports))
	}

	// Give each host its own URL, so that the store can connect to each separately.
	var hosts []host
	for i, name := range names {
		params.Set("host", name)
		port := ports[i%len(ports)] // a single port applies to all hosts
		if port == "" {             // no port is given, so use the driver's default
			params.Del("port")
		} else {
			params.Set("port", port)
			name = net.JoinHostPort(name, port)
		}
		parsed.RawQuery = params.Encode()

		next, err := newHost(name, parsed.String(), timeout)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, next)
	}
	return hosts, nil
}

func newHost(name, dsn string, timeout time.Duration) (host, error) {
	connector, err := pq.NewConnector(dsn)
	if err != nil {
		return host{}, err
	}
	connector.Dialer(dialer{timeout: timeout})
	return host{name: name, connector: connector}, nil
}

// instance identifies one run of a PostgreSQL primary server, so that the store can notice a restart or a failover. The
// zero value means that the identity is unknown: the server is a standby, or the database role may not query these
// values.
type instance struct {
	system   string // the cluster's system identifier, which a primary shares with its standbys
	started  string // when the server process started
	timeline uint64
}

// connect opens a connection to h, and also returns the identity of the server that answered. The identity is zero if
// the server is a standby, or if the database role may not query it.
func (h host) connect(ctx context.Context) (driver.Conn, instance, error) {
	conn, err := h.connector.Connect(ctx)
	if err != nil {
		return nil, instance{}, err
	}

	reported, err := readFacts(ctx, conn.(driver.QueryerContext), sqlInstance)
	// An administrator may have revoked a function that sqlInstance calls, such as pg_control_system. Use the
	// connection anyway, and treat the server's identity as unknown.
	if hasState(err, stateInsufficientPrivilege) {
		return conn, instance{}, nil
	}
	if err != nil {
		_ = conn.Close()
		return nil, instance{}, err
	}

	timeline, err := strconv.ParseUint(reported["timeline"], 16, 32)
	if err != nil { // a standby reports no timeline
		return conn, instance{}, nil
	}
	return conn, instance{system: reported["system"], started: reported["started"], timeline: timeline}, nil
}

// hostReply is the result of asking a host for its identity and timeline. The instance is zero if err is set.
type hostReply struct {
	instance
	err error
}

// isUnreachable reports whether the attempt to contact the host timed out. It is false if the host refused the
// connection.
func (r hostReply) isUnreachable() bool {
	failure, ok := errors.AsType[net.Error](r.err)
	return ok && failure.Timeout()
}

// primary tracks which of the hosts in Config.URL is the current primary server. All of a store's connectors share one
// such tracker.
//
// PostgreSQL increases its timeline number at each failover. The tracker remembers the highest number that it has seen,
// so that the store never returns to an old primary.
type primary struct {
	mu     sync.Mutex
	latest map[string]uint64 // the latest timeline seen, by cluster (instance.system)

	// These fields hold the chosen host's index, and its server's identity at the time of the choice. Both are valid
	// only if isChosen is true.
	host     int
	instance instance
	isChosen bool

	// contested is a timeline on which two servers were seen to accept writes (a split brain), or 0. That timeline is
	// refused while any host is unreachable, because writes would otherwise go to whichever of the two servers responds
	// first.
	contested uint64
}

func newPrimary() *primary { return &primary{latest: map[string]uint64{}} }

func (p *primary) chosen() (host int, _ instance, isChosen bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.host, p.instance, p.isChosen
}

// allows reports whether a connection to the given server may still be used, because that server is the chosen primary.
// It returns false if no primary is chosen.
func (p *primary) allows(server instance) bool {
	_, chosen, isChosen := p.chosen()
	if !isChosen {
		return false
	}

	// Allow the connection if either identity is unknown (zero), because the two cannot be compared.
	isUnknown := server == instance{} || chosen == instance{}
	return server == chosen || isUnknown
}

// isSuperseded reports whether the server is an outdated primary, that is, whether a later PostgreSQL timeline has been
// seen in the same cluster.
func (p *primary) isSuperseded(server instance) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return server.timeline < p.latest[server.system]
}

// connect opens a connection to the primary server among hosts, and also returns that server's identity. It first tries
// the previously chosen host. If there is no such host, or it has failed, restarted or changed its timeline, connect
// asks all hosts and chooses again.
func (p *primary) connect(ctx context.Context, hosts []host) (driver.Conn, instance, error) {
	if len(hosts) == 1 {
		return p.connectToChosen(ctx, hosts)
	}

	if _, _, isChosen := p.chosen(); isChosen {
		conn, server, err := p.connectToChosen(ctx, hosts)
		if err == nil {
			return conn, server, nil
		}
	}

	if err := p.askAll(ctx, hosts); err != nil {
		return nil, instance{}, err
	}
	return p.connectToChosen(ctx, hosts)
}

// connectToChosen opens a connection to the host that was last chosen as the primary server. It fails if that server
// may have been superseded by a failover:
//
//   - With several hosts, it fails if none is chosen, or if the chosen one has since restarted or changed its
//     PostgreSQL timeline. The caller should then choose again with askAll.
//   - With a single host, it accepts a restart. It fails if the server has gone back to an earlier timeline.
func (p *primary) connectToChosen(ctx context.Context, hosts []host) (driver.Conn, instance, error) {
	index, _, _ := p.chosen() // 0 for a single host; with several, p.allows checks the choice below
	conn, server, err := hosts[index].connect(ctx)
	if err != nil {
		return nil, instance{}, err
	}

	if len(hosts) == 1 {
		// There is no other host to ask, so choose from this reply alone.
		err = p.choose(hosts, []hostReply{{instance: server}})
	} else if !p.allows(server) {
		// The server has changed since it was chosen, or the choice has been withdrawn. Only askAll can accept this
		// host again.
		err = fmt.Errorf("%w: %s has just changed", errNoPrimary, hosts[index].name)
	}
	if err != nil {
		_ = conn.Close()
		return nil, instance{}, err
	}
	return conn, server, nil
}

// askAll finds out which host is the current primary server, and records the choice in p. It asks all hosts
// concurrently for their PostgreSQL timelines, because the timeline increases at each failover. Once a host that could
// be the primary has responded, askAll waits at most straggleTimeout for the others. It returns an error if no host
// qualifies.
func (p *primary) askAll(ctx context.Context, hosts []host) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	type arrival struct {
		host int
		hostReply
	}
	arrivals := make(chan arrival, len(hosts))
	replies := make([]hostReply, len(hosts))
	for i, asked := range hosts {
		replies[i].err = context.DeadlineExceeded // counts as unreachable until it responds
		go func() { arrivals <- arrival{i, asked.ask(ctx)} }()
	}

	// After the first usable reply, wait a little longer, because another host may have a later timeline. Do not start
	// that timeout for a failed or outdated host, because a slow host may be the only usable one.
	var timeout <-chan time.Time
	for range hosts {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return p.choose(hosts, replies)
		case reply := <-arrivals:
			replies[reply.host] = reply.hostReply
			if timeout == nil && reply.err == nil && !p.isSuperseded(reply.instance) {
				timeout = time.After(straggleTimeout)
			}
		}
	}
	return p.choose(hosts, replies)
}

// ask probes one host during the search for the current primary server. It opens a temporary connection, and returns
// the identity of the server that answered, or the connection error.
func (h host) ask(ctx context.Context) hostReply {
	// The caller may be opening a real connection, with a variable in ctx that receives each socket dialled. Substitute
	// a throwaway variable, so that the probe's socket does not end up there.
	conn, server, err := h.connect(context.WithValue(ctx, socketKey{}, new(net.Conn)))
	if err != nil {
		return hostReply{err: err}
	}
	_ = conn.Close()
	return hostReply{instance: server}
}

// choose decides which host is the primary server, and records the choice in p. Each element of replies is the reply of
// the host with the same index.
//
// PostgreSQL starts a new timeline at each failover, so choose picks the first host on the latest timeline that it has
// ever seen. It returns an error if there is no such host. It also returns an error if two different servers are on
// that timeline (a split brain), because both would accept writes.
func (p *primary) choose(hosts []host, replies []hostReply) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, reply := range replies {
		p.latest[reply.system] = max(p.latest[reply.system], reply.timeline)
	}

	best := -1
	for i, reply := range replies {
		isAcceptable := reply.err == nil && reply.timeline >= p.latest[reply.system]
		if !isAcceptable {
			continue
		}
		if best < 0 {
			best = i
			continue
		}

		// A second acceptable host means a split brain, with two exceptions. It may be another name for the same
		// server. Or it may belong to an unrelated cluster, whose timelines cannot be compared.
		isSplitBrain := reply.system == replies[best].system && reply.instance != replies[best].instance
		if isSplitBrain {
			p.isChosen = false
			p.contested = reply.timeline
			return p.refusal(hosts, replies)
		}
	}

	if best < 0 {
		// No host qualifies. If the previously chosen host answered, it must be on an old timeline, so stop using it.
		// If it failed to answer, keep it, because its open connections may still work.
		if p.isChosen && replies[p.host].err == nil {
			p.isChosen = false
		}
		return p.refusal(hosts, replies)
	}

	// p.contested is the timeline of an earlier split brain, or 0 if there was none. Keep refusing that timeline while
	// any host is unreachable, because that host may be the second primary.
	isContested := p.contested != 0 && p.contested == replies[best].timeline
	if isContested && slices.ContainsFunc(replies, hostReply.isUnreachable) {
		return p.refusal(hosts, replies)
	}

	p.contested = 0
	p.host = best
	p.instance = replies[best].instance
	p.isChosen = true
	return nil
}

// refusal builds the error that explains why none of the hosts can be used as the primary server. For a host that
// failed, it gives the connection error. For a host that answered, it gives that host's timeline and the latest
// timeline seen. (PostgreSQL starts a new timeline at each failover.) The caller must hold p.mu.
func (p *primary) refusal(hosts []host, replies []hostReply) error {
	var timelines []string
	var failures []error
	for i, reply := range replies {
		name := hosts[i].name
		if reply.err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", name, reply.err))
			continue
		}
		latest := p.latest[reply.system]
		timelines = append(timelines, fmt.Sprintf("%s accepts writes on timeline %d of %d", name, reply.timeline, latest))
	}

	if len(timelines) > 0 {
		failures = append(failures, fmt.Errorf("%w: %s", errNoPrimary, strings.Join(timelines, "; ")))
	}
	return errors.Join(failures...)
}
