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

// Every promotion increases PostgreSQL's timeline. An old primary that boots again accepts writes on an earlier one, and
// using it would fork the history. So a store uses the host with the latest timeline, and never goes back.

// straggleTimeout is how long the other hosts may take once an acceptable one has answered.
const straggleTimeout = 2 * time.Second

var errNoPrimary = fmt.Errorf("%w: no host is the one latest primary", store.ErrUnavailable)

// host is one of the hosts of a URL.
type host struct {
	name      string
	connector driver.Connector
}

// splitHosts returns the hosts of a complete URL. If the URL does not ask for a primary, the driver chooses among them,
// and they count as one.
func splitHosts(dsn string, timeout time.Duration) (hosts []host, err error) {
	u, err := url.Parse(dsn)
	if err != nil {
		return nil, err
	}
	q := u.Query()
	names := strings.Split(q.Get("host"), ",")
	ports := strings.Split(q.Get("port"), ",")
	wanted := q.Get("target_session_attrs")
	if len(names) == 1 || wanted != "read-write" && wanted != "primary" || q.Has("hostaddr") {
		h, err := newHost(u.Host+q.Get("host"), dsn, timeout)
		return []host{h}, err
	}
	if len(ports) > 1 && len(ports) != len(names) {
		return nil, fmt.Errorf("there are %d hosts, but %d ports", len(names), len(ports))
	}
	for i, name := range names {
		q.Set("host", name)
		if port := ports[i%len(ports)]; port != "" {
			q.Set("port", port)
			name = net.JoinHostPort(name, port)
		} else {
			q.Del("port")
		}
		u.RawQuery = q.Encode()
		h, err := newHost(name, u.String(), timeout)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

func newHost(name, dsn string, timeout time.Duration) (host, error) {
	c, err := pq.NewConnector(dsn)
	if err != nil {
		return host{}, err
	}
	c.Dialer(dialer{timeout: timeout})
	return host{name, c}, nil
}

// instance is one run of a server on one timeline. It is zero for a standby, and if the role may not ask.
type instance struct {
	system, started string
	timeline        uint64
}

// connect opens a connection, and says what it leads to.
func (h host) connect(ctx context.Context) (driver.Conn, instance, error) {
	conn, err := h.connector.Connect(ctx)
	if err != nil {
		return nil, instance{}, err
	}
	f, err := readFacts(ctx, conn.(driver.QueryerContext), sqlInstance)
	if err != nil && !hasState(err, "42501") {
		_ = conn.Close()
		return nil, instance{}, err
	}
	timeline, err := strconv.ParseUint(f["timeline"], 16, 32)
	if err != nil {
		return conn, instance{}, nil
	}
	return conn, instance{system: f["system"], started: f["started"], timeline: timeline}, nil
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
	// contested is a timeline on which two servers have accepted writes, or 0. It stays refused while any host is unreachable,
	// because writes would otherwise go to whichever of the two answers first.
	contested uint64
}

func newPrimary() *primary { return &primary{latest: map[string]uint64{}} }

func (p *primary) chosen() (host int, _ instance, isChosen bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.host, p.instance, p.isChosen
}

// allows reports whether a connection to an instance may still be used.
func (p *primary) allows(x instance) bool {
	_, chosen, isChosen := p.chosen()
	return isChosen && (x == chosen || x == instance{} || chosen == instance{})
}

func (p *primary) isSuperseded(x instance) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return x.timeline < p.latest[x.system]
}

// connect opens a connection to the chosen host. If that host has failed, restarted or changed its timeline, it chooses again.
func (p *primary) connect(ctx context.Context, hosts []host) (driver.Conn, instance, error) {
	if _, _, isChosen := p.chosen(); isChosen || len(hosts) == 1 {
		conn, x, err := p.connectToChosen(ctx, hosts)
		if err == nil || len(hosts) == 1 {
			return conn, x, err
		}
	}
	if err := p.askAll(ctx, hosts); err != nil {
		return nil, instance{}, err
	}
	return p.connectToChosen(ctx, hosts)
}

func (p *primary) connectToChosen(ctx context.Context, hosts []host) (driver.Conn, instance, error) {
	i, _, _ := p.chosen()
	conn, x, err := hosts[i].connect(ctx)
	if err != nil {
		return nil, x, err
	}
	if len(hosts) == 1 {
		err = p.choose(hosts, []hostReply{{instance: x}})
	} else if !p.allows(x) {
		err = fmt.Errorf("%w: %s has just changed", errNoPrimary, hosts[i].name)
	}
	if err != nil {
		_ = conn.Close()
		return nil, x, err
	}
	return conn, x, nil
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
	for i, h := range hosts {
		replies[i].err = context.DeadlineExceeded
		go func() {
			conn, x, err := h.connect(context.WithValue(ctx, socketKey{}, new(net.Conn)))
			if err == nil {
				_ = conn.Close()
			}
			arrivals <- arrival{i, hostReply{x, err}}
		}()
	}
	var enough <-chan time.Time
	for range hosts {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-enough:
			return p.choose(hosts, replies)
		case a := <-arrivals:
			replies[a.host] = a.hostReply
			if a.err == nil && enough == nil && !p.isSuperseded(a.instance) {
				enough = time.After(straggleTimeout)
			}
		}
	}
	return p.choose(hosts, replies)
}

// choose takes the first host that has the latest timeline of its cluster. It takes none if two servers have that
// timeline. If no host is acceptable and the chosen one did not answer, that one stays chosen, so that a failed attempt
// to connect does not end the connections that work.
func (p *primary) choose(hosts []host, replies []hostReply) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range replies {
		p.latest[r.system] = max(p.latest[r.system], r.timeline)
	}
	best := -1
	for i, r := range replies {
		switch {
		case r.err != nil || r.timeline < p.latest[r.system]:
		case best < 0:
			best = i
		case r.system == replies[best].system && r.instance != replies[best].instance:
			p.isChosen = false
			p.contested = r.timeline
			return p.refusal(hosts, replies)
		}
	}
	if best < 0 {
		p.isChosen = p.isChosen && replies[p.host].err != nil
		return p.refusal(hosts, replies)
	}
	if p.contested != 0 && p.contested == replies[best].timeline && slices.ContainsFunc(replies, hostReply.isUnreachable) {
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
	for i, r := range replies {
		if r.err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", hosts[i].name, r.err))
			continue
		}
		timelines = append(timelines, fmt.Sprintf("%s accepts writes on timeline %d of %d", hosts[i].name, r.timeline, p.latest[r.system]))
	}
	if len(timelines) > 0 {
		failures = append(failures, fmt.Errorf("%w: %s", errNoPrimary, strings.Join(timelines, "; ")))
	}
	return errors.Join(failures...)
}
