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
	// prepareAfter is how many times a connection sends a statement unprepared, within one planTTL, before preparing
	// it. A quiet connection therefore never pays for the extra round trips.
	prepareAfter = 8
	// planTTL is how long a connection uses its prepared statements before discarding them. The server keeps a plan
	// until the table is next analysed, and a plan made for a small table can be very slow once the table has grown.
	planTTL = 5 * time.Second
)

// mayPrepare reports whether a statement is safe to prepare, because one query plan suits all its parameter values.
// That is true of calls to the store's SQL functions, and of lookups by key.
func mayPrepare(statement string) bool {
	return strings.HasPrefix(statement, "select motcua.") || slices.Contains(lookups, statement)
}

var lookups = append([]string{
	sqlRows, sqlMixedRows, sqlMixedLoad, sqlItemAndTables, sqlOneDistrict, sqlSearchAny, sqlWall,
}, sqlstore.Lookups...)

// preparingConn is a connection that automatically prepares frequently used statements, so that the server does not
// have to parse and plan them each time.
//
// It prepares statements only if it is connected directly to the server. lib/pq names prepared statements by number, so
// behind a connection pooler a name could refer to another client's statement.
type preparingConn struct {
	usableConn
	connector *connector
	socket    net.Conn
	server    instance

	route      route
	since      time.Time // when the statements map was last cleared
	statements map[string]*statement
}

// IsValid implements [driver.Validator].
func (c *preparingConn) IsValid() bool { return isValid(c.usableConn) }

// ResetSession implements [driver.SessionResetter]. It returns ErrBadConn if the connection's server is no longer the
// primary, so that the pool discards the connection.
func (c *preparingConn) ResetSession(ctx context.Context) error {
	if !c.connector.primary.allows(c.server) {
		return driver.ErrBadConn
	}
	return c.usableConn.ResetSession(ctx)
}

// route says whether a connection goes directly to the database server, or may go through a connection pooler.
type route uint8

const (
	unknownRoute route = iota
	direct
	indirect // there may be a pooler in between
)

// statement counts how often a connection has run one SQL statement, so that frequent statements can be prepared. The
// connection discards these records periodically; see planTTL.
type statement struct {
	uses     int
	prepared driver.Stmt // nil until the statement has been prepared
}

// QueryContext implements [driver.QueryerContext]. It uses a prepared statement if the connection runs the query
// frequently.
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

// preparedIfFrequent records one use of a query, and returns a prepared statement for it once it has been used more
// than prepareAfter times within planTTL. It returns nil if the caller should send the query unprepared. That is the
// case if the query is still rare, or if preparing it would be unsafe, as behind a connection pooler.
func (c *preparingConn) preparedIfFrequent(ctx context.Context, query string) (driver.Stmt, error) {
	// Preparing is turned off while the store opens the schema, and on Citus, which plans every call anyway.
	if !c.connector.prepares || c.route == indirect || !mayPrepare(query) {
		return nil, nil
	}

	// Discard the statements periodically, because a plan made for a small table may no longer suit that table.
	if now := time.Now(); now.Sub(c.since) > planTTL {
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

	// Detecting a pooler costs a round trip, so put it off until a statement is worth preparing.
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

// closeStatements closes the connection's prepared statements, and forgets how often each query has been used.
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

// findRoute detects whether a connection pooler may sit between the client and the server, in which case prepared
// statements are unsafe. It asks the server for the addresses of both ends of the connection. If the client's socket
// has the same addresses, the route is direct. Otherwise it is indirect, as it is for a Unix socket, which has no
// addresses to compare.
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

// isAddress reports whether text names the given TCP address. The text is an IP address and a port separated by a
// space, such as "10.0.0.1 5432". The result is false for any other kind of address.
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
