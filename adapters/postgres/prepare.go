package postgres

import (
	"context"
	"database/sql/driver"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
)

const (
	// prepareAfter is how often a connection sends a statement as text, within one planLife, before it
	// prepares it. So a quiet connection never pays the extra round trips.
	prepareAfter = 8
	// planLife is how long a statement stays prepared. The server keeps a plan until the table is
	// next analysed, and one that suits a small table could ruin a table that grows fast.
	planLife = 5 * time.Second
)

// mayPrepare reports whether one plan of a statement suits all its parameters: it calls a function, or
// reads by a key.
func mayPrepare(statement string) bool {
	return strings.HasPrefix(statement, "select motcua.") || slices.Contains(lookups, statement)
}

var lookups = append([]string{sqlRows, sqlMixedRows, sqlItemAndTables, sqlOneDistrict}, sqlstore.Lookups...)

// preparingConn is a connection that prepares the statements which it sends often, so that the server
// need not parse and plan each call.
//
// It does so only if it ends at the server itself. The driver names statements by number, so behind a
// pooler a name could stand for another client's statement.
type preparingConn struct {
	usableConn
	connector *connector
	socket    net.Conn
	server    instance

	route      route
	since      time.Time // when statements were last closed
	statements map[string]*statement
}

// IsValid implements [driver.Validator].
func (c *preparingConn) IsValid() bool { return isValid(c.usableConn) }

// ResetSession implements [driver.SessionResetter]. It discards a connection to a server that is no longer the primary.
func (c *preparingConn) ResetSession(ctx context.Context) error {
	if !c.connector.primary.allows(c.server) {
		return driver.ErrBadConn
	}
	return c.usableConn.ResetSession(ctx)
}

// route says whether a connection ends at the server itself.
type route uint8

const (
	unknownRoute route = iota
	direct
	indirect // there may be a pooler in between
)

// statement is how a connection has used a statement in the current planLife.
type statement struct {
	uses     int
	prepared driver.Stmt // nil while it is sent as text
}

// QueryContext implements [driver.QueryerContext].
func (c *preparingConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	prepared, err := c.preparedIfFrequent(ctx, query)
	if err != nil {
		return nil, err
	}
	if prepared == nil {
		return c.usableConn.QueryContext(ctx, query, args)
	}
	return prepared.(driver.StmtQueryContext).QueryContext(ctx, args)
}

// preparedIfFrequent counts a use of a query, and returns its prepared statement. It returns nil if the query is to
// be sent as text.
func (c *preparingConn) preparedIfFrequent(ctx context.Context, query string) (driver.Stmt, error) {
	// The connector does not prepare while the store is opening the schema, nor on Citus, which plans each call anew.
	// On an indirect route a pooler could mix up the statements of its clients, and one plan does not suit every query.
	if !c.connector.prepares || c.route == indirect || !mayPrepare(query) {
		return nil, nil
	}

	// Start afresh from time to time, because a plan that was made for a small table may no longer suit it.
	if now := time.Now(); now.Sub(c.since) > planLife {
		if err := c.closeStatements(); err != nil {
			return nil, err
		}
		c.since = now
	}

	usage := c.statements[query]
	if usage == nil {
		usage = new(statement)
		c.statements[query] = usage
	}
	usage.uses++
	if usage.prepared != nil {
		return usage.prepared, nil
	}
	if usage.uses <= prepareAfter {
		return nil, nil
	}

	// Finding the route costs a round trip, so it waits until a statement is worth preparing.
	if c.route == unknownRoute {
		found, err := c.findRoute(ctx)
		if err != nil {
			return nil, err
		}
		c.route = found
	}
	if c.route != direct {
		return nil, nil
	}

	prepared, err := c.PrepareContext(ctx, query)
	if err != nil {
		return nil, err
	}
	usage.prepared = prepared
	return prepared, nil
}

// closeStatements closes the prepared statements, and resets the counts of all.
func (c *preparingConn) closeStatements() error {
	for query, usage := range c.statements {
		delete(c.statements, query)
		if usage.prepared == nil {
			continue
		}
		if err := usage.prepared.Close(); err != nil {
			return err
		}
	}
	return nil
}

// findRoute asks the server for both ends of its connection. If they are those of the socket, nothing
// stands between. A Unix socket has no such ends, and counts as indirect.
func (c *preparingConn) findRoute(ctx context.Context) (route, error) {
	ends, err := readFacts(ctx, c.usableConn, sqlEnds)
	if err != nil {
		return unknownRoute, err
	}
	if isAddress(ends["client"], c.socket.LocalAddr()) && isAddress(ends["server"], c.socket.RemoteAddr()) {
		return direct, nil
	}
	return indirect, nil
}

// isAddress reports whether an IP address and a port, with a space between, are those of a TCP socket.
func isAddress(text string, address net.Addr) bool {
	own, isTCP := address.(*net.TCPAddr)
	if !isTCP {
		return false
	}

	host, port, _ := strings.Cut(text, " ")
	reported, err := netip.ParseAddrPort(net.JoinHostPort(host, port))
	if err != nil {
		return false
	}

	// Either side may give an IPv4 address in its IPv6 form.
	isSameHost := reported.Addr().Unmap() == own.AddrPort().Addr().Unmap()
	return isSameHost && int(reported.Port()) == own.Port
}
