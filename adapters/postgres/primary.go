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

// Every promotion increases PostgreSQL's timeline. An old primary that boots again accepts writes on an earlier one,
// and using it would fork the history. So a store uses the host with the latest timeline, and never goes back.

// straggleTimeout is how long the other hosts may take once an acceptable one has answered.
const straggleTimeout = 2 * time.Second

var errNoPrimary = fmt.Errorf("%w: cannot identify a single most recent primary among the hosts", store.ErrUnavailable)

// host is one of the hosts of a URL.
type host struct {
	name      string
	connector driver.Connector
}

// splitHosts returns the hosts of a complete URL. If the URL does not ask for a primary, the driver chooses among them,
// and they count as one.
func splitHosts(dsn string, timeout time.Duration) ([]host, error) {
	parsed, err := url.Parse(dsn)
	if err != nil {
		return nil, err
	}
	params := parsed.Query()
	names := strings.Split(params.Get("host"), ",")
	ports := strings.Split(params.Get("port"), ",")

	// Timelines are compared only to find the primary among several hosts. With hostaddr, the driver connects to that
	// address and not to the name, so the names cannot be split.
	wanted := params.Get("target_session_attrs")
	wantsPrimary := wanted == "read-write" || wanted == "primary"
	if len(names) == 1 || !wantsPrimary || params.Has("hostaddr") {
		// The name is for messages. A URL normally gives it in only one of the two places.
		only, err := newHost(parsed.Host+params.Get("host"), dsn, timeout)
		if err != nil {
			return nil, err
		}
		return []host{only}, nil
	}
	if len(ports) > 1 && len(ports) != len(names) {
		return nil, fmt.Errorf("there are %d hosts, but %d ports", len(names), len(ports))
	}

	// Each host gets a URL of its own, so that it can be asked for its timeline.
	var hosts []host
	for i, name := range names {
		params.Set("host", name)
		port := ports[i%len(ports)] // a single port applies to all hosts
		if port == "" {             // the parameters give this host no port, so the choice is left to the driver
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

// instance is one run of a server on one timeline. It is zero for a standby, and if the role may not ask.
type instance struct {
	system   string // the identifier of the cluster, which a primary shares with its standbys
	started  string // when the server's process began
	timeline uint64
}

// connect opens a connection, and returns the instance that it leads to.
func (h host) connect(ctx context.Context) (driver.Conn, instance, error) {
	conn, err := h.connector.Connect(ctx)
	if err != nil {
		return nil, instance{}, err
	}

	reported, err := readFacts(ctx, conn.(driver.QueryerContext), sqlInstance)
	// An administrator can revoke the functions that sqlInstance calls, such as pg_control_system. The role then still
	// gets its connection, but the instance is unknown, and cannot be compared.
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

// hostReply is what a host has said about itself.
type hostReply struct {
	instance
	err error
}

// isUnreachable reports whether the host has neither answered nor refused the connection.
func (r hostReply) isUnreachable() bool {
	failure, ok := errors.AsType[net.Error](r.err)
	return ok && failure.Timeout()
}

// primary remembers which host a store uses. All connectors of the store share it.
type primary struct {
	mu     sync.Mutex
	latest map[string]uint64 // the latest timeline seen, by system

	// host is the index of the chosen host, and instance what it was then. They are valid if isChosen is set.
	host     int
	instance instance
	isChosen bool

	// contested is a timeline on which two servers have accepted writes, or 0. It stays refused while any host is
	// unreachable, because writes would otherwise go to whichever of the two answers first.
	contested uint64
}

func newPrimary() *primary { return &primary{latest: map[string]uint64{}} }

func (p *primary) chosen() (host int, _ instance, isChosen bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.host, p.instance, p.isChosen
}

// allows reports whether a connection to an instance may still be used.
func (p *primary) allows(server instance) bool {
	_, chosen, isChosen := p.chosen()
	if !isChosen {
		return false
	}

	// A zero instance is unknown, so it cannot be shown to differ.
	isUnknown := server == instance{} || chosen == instance{}
	return server == chosen || isUnknown
}

// isSuperseded reports whether a later timeline of the same cluster has been seen.
func (p *primary) isSuperseded(server instance) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return server.timeline < p.latest[server.system]
}

// connect opens a connection to the chosen host. If that host has failed, restarted or changed its timeline, it
// chooses again.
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

// connectToChosen opens a connection to the chosen host. With one host, it refuses a server that has gone back to an
// earlier timeline. With several, it fails if none is chosen any more, or if the instance is known to have changed.
func (p *primary) connectToChosen(ctx context.Context, hosts []host) (driver.Conn, instance, error) {
	index, _, _ := p.chosen() // with one host it is always 0; with several, allows checks below that a choice stands
	conn, server, err := hosts[index].connect(ctx)
	if err != nil {
		return nil, instance{}, err
	}

	if len(hosts) == 1 {
		// There is no other host to ask, so this reply decides. The host may have restarted, but it must not have
		// gone back to an earlier timeline.
		err = p.choose(hosts, []hostReply{{instance: server}})
	} else if !p.allows(server) {
		// The host has restarted or changed its timeline since it was chosen, or the choice has been withdrawn. Another
		// host may be the primary by now, so it takes askAll to accept this one.
		err = fmt.Errorf("%w: %s has just changed", errNoPrimary, hosts[index].name)
	}
	if err != nil {
		_ = conn.Close()
		return nil, instance{}, err
	}
	return conn, server, nil
}

// askAll asks all hosts at once, and chooses among those that answer in time.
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
		replies[i].err = context.DeadlineExceeded // a host is unreachable until it answers
		go func() { arrivals <- arrival{i, asked.ask(ctx)} }()
	}

	// The first acceptable host starts the timeout for the others, one of which may still have a later timeline. A host
	// that has failed or is superseded does not start it, because a slow one may be the only host that can be used.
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

// ask connects to a host only to learn its instance.
func (h host) ask(ctx context.Context) hostReply {
	// ctx may come from connector.Connect, whose socket this connection must not overwrite.
	conn, server, err := h.connect(context.WithValue(ctx, socketKey{}, new(net.Conn)))
	if err != nil {
		return hostReply{err: err}
	}
	_ = conn.Close()
	return hostReply{instance: server}
}

// choose takes the first host that has the latest timeline of its cluster. It takes none if two servers of that cluster
// have that timeline, or had it earlier and a host is now unreachable. If no host is acceptable and the chosen one did
// not answer, that one stays chosen, so that a failed attempt to connect does not end the connections that work.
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

		// Two names of one server report the same instance, and are no split brain. Nor are hosts of different
		// clusters, whose timelines cannot be compared; the first of them is taken.
		isSplitBrain := reply.system == replies[best].system && reply.instance != replies[best].instance
		if isSplitBrain {
			p.isChosen = false
			p.contested = reply.timeline
			return p.refusal(hosts, replies)
		}
	}

	if best < 0 {
		if p.isChosen && replies[p.host].err == nil { // the chosen host has answered, and is superseded
			p.isChosen = false
		}
		return p.refusal(hosts, replies)
	}

	// After a split brain, a host that cannot be reached may be the other primary. An unknown instance has timeline 0,
	// which must not match the 0 that stands for no contested timeline.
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

// refusal returns the error that names each host with its timeline or its failure. The caller holds the lock.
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
