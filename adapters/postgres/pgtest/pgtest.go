// Package pgtest provides PostgreSQL databases for tests and benchmarks. The tests of motcua use it, and so can the
// tests of a program that embeds the engine.
//
// [Start] gives each test an empty database. It uses the server named by MOTCUA_TEST_POSTGRES_DSN. Otherwise, if
// [EnvEnable] allows it, Start runs a temporary server from the binaries installed on this machine. No data is kept
// afterwards.
//
//	url := pgtest.Start(t) // skips t if PostgreSQL is not available
//	s, err := postgres.Open(ctx, postgres.Config{URL: url, Mode: postgres.Create})
//
// To test failures, [OwnCluster] starts a server that a test may crash, and [Proxy] cuts connections. [Bouncer] puts a
// connection pooler in front of a database.
//
// The API of this package may change in any release.
package pgtest

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// EnvDSN is the name of the environment variable that holds the URL of an existing PostgreSQL server. Tests may create
// databases and roles on that server.
const EnvDSN = "MOTCUA_TEST_POSTGRES_DSN"

// EnvEnable is the name of the environment variable that allows tests to start their own PostgreSQL server. Any
// non-empty value allows it, and so does MOTCUA_TEST_FULL.
const EnvEnable = "MOTCUA_TEST_POSTGRES"

// EnvBin is the name of the environment variable that chooses a version of PostgreSQL for the servers that tests start.
// It holds the absolute path of the directory with that version's programs.
const EnvBin = "MOTCUA_TEST_POSTGRES_BIN"

// shared is the server that [Start] uses for all tests of the process.
var shared struct {
	once    sync.Once
	address string
	err     error
	next    atomic.Int64 // a counter that makes database names unique
}

// OwnCluster starts a PostgreSQL server for a single test, which is free to crash or stop it. The settings are extra
// lines for postgresql.conf. The server is removed when the test ends.
//
// OwnCluster skips the test under -short, if PostgreSQL is not installed, or if starting servers is not enabled; see
// [EnvEnable].
func OwnCluster(t testing.TB, settings ...string) *Cluster {
	t.Helper()
	skipIfShort(t)
	c, err := clusterIfAllowed(settings...)
	skipOrFail(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func clusterIfAllowed(settings ...string) (*Cluster, error) {
	if !testenv.Full() && os.Getenv(EnvEnable) == "" {
		return nil, fmt.Errorf("%w: neither MOTCUA_TEST_FULL nor %s is set", ErrMissing, EnvEnable)
	}
	return NewCluster(settings...)
}

// skipIfShort skips the test under -short, even if a PostgreSQL server is available.
func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short uses no PostgreSQL")
	}
}

// skipOrFail skips the test if err is ErrMissing, which means that PostgreSQL is not available. It fails the test on
// any other error, and does nothing if err is nil.
func skipOrFail(t testing.TB, err error) {
	t.Helper()
	if errors.Is(err, ErrMissing) {
		t.Skipf("%v, and %s names no server", err, EnvDSN)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Start creates an empty PostgreSQL database for a test, and returns a URL for connecting as its owner. It skips the
// test under -short, or if no server is available.
//
// If [EnvDSN] is set, the database is created on that server, and dropped when the test ends. Otherwise all the tests
// of the process share one temporary server, which is removed when the process exits, even by a crash.
func Start(t testing.TB) string {
	t.Helper()
	skipIfShort(t)

	shared.once.Do(func() { shared.address, shared.err = findOrStartServer() })
	skipOrFail(t, shared.err)
	return create(t, shared.address, "")
}

// findOrStartServer returns the URL of the PostgreSQL server on which tests create their databases. It uses the
// environment variable [EnvDSN] if that is set, and otherwise starts a temporary server.
func findOrStartServer() (string, error) {
	if address := os.Getenv(EnvDSN); address != "" {
		return address, nil
	}

	cluster, err := clusterIfAllowed()
	if err != nil {
		return "", err
	}
	return cluster.Address("postgres"), nil
}

// Copy clones the database with the given URL, and returns the URL of the clone. This is faster than running the
// migrations on a new database. The original must have no open connections.
func Copy(t testing.TB, address string) string {
	t.Helper()
	original, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	return create(t, address, ` template `+strings.TrimPrefix(original.Path, "/"))
}

// create creates a uniquely named database for a test, and returns its URL. The address parameter is the URL of any
// database on the same server. The options string, such as " template x", is appended to the CREATE DATABASE statement.
func create(t testing.TB, address, options string) string {
	t.Helper()
	parsed, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}

	// Connect to the database "postgres" rather than the one in address. A template cannot be copied while another
	// session is connected to it, so concurrent calls of Copy would otherwise fail.
	parsed.Path = "/postgres"
	server := parsed.String()

	name := fmt.Sprintf("motcua_test_%d_%d", os.Getpid(), shared.next.Add(1))
	if err := Exec(server, `create database `+name+options); err != nil {
		t.Fatal(err)
	}
	if os.Getenv(EnvDSN) != "" { // on a temporary server, the database is removed with the server
		t.Cleanup(func() {
			// "force" ends the sessions that the test has left open, which would prevent the drop.
			if err := Exec(server, `drop database if exists `+name+` with (force)`); err != nil {
				t.Logf("drop: %v", err) // a leftover database is no fault of the code under test
			}
		})
	}

	parsed.Path = "/" + name
	return parsed.String()
}

// bouncerSupervisor is a shell script that runs pgbouncer until the script's standard input is closed, and then removes
// pgbouncer's directory. It stops pgbouncer with SIGKILL, because a shell's background jobs ignore the gentler signals
// and pgbouncer has nothing to save.
const bouncerSupervisor = `"$1" "$2/pgbouncer.ini" >>"$2/log" 2>&1 </dev/null & pid=$!
while read -r word; do :; done
kill -KILL $pid 2>/dev/null; wait $pid
rm -rf "$2"
`

const bouncerSettings = `
[databases]
* = host=%s port=%s user=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 3
max_client_conn = 200
ignore_startup_parameters = extra_float_digits
`

// Bouncer starts the connection pooler pgbouncer, in transaction mode, in front of the database with the given URL. It
// returns a URL that connects through the pooler. The user parameter is the role with which pgbouncer logs in to the
// server. Bouncer skips the test if pgbouncer is not installed.
func Bouncer(t testing.TB, address, user string) string {
	t.Helper()
	program, err := exec.LookPath("pgbouncer")
	if err != nil { // Debian installs it in a folder that is not on the PATH of ordinary users
		program, err = exec.LookPath("/usr/sbin/pgbouncer")
	}
	if err != nil {
		t.Skip("pgbouncer is not installed")
	}

	parsed, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "motcua-pgbouncer-")
	if err != nil {
		t.Fatal(err)
	}
	port, err := FreePort()
	if err != nil {
		t.Fatal(err)
	}

	ini := fmt.Sprintf(bouncerSettings, parsed.Hostname(), parsed.Port(), user, port)
	if err := os.WriteFile(filepath.Join(dir, "pgbouncer.ini"), []byte(ini), 0o644); err != nil {
		t.Fatal(err)
	}
	runBouncer(t, program, dir)

	// runBouncer does not wait until pgbouncer listens, so the first attempts may fail.
	parsed.Host = fmt.Sprintf("127.0.0.1:%d", port)
	pooled := parsed.String()
	deadline := time.Now().Add(20 * time.Second)
	for {
		err := Exec(pooled+"&binary_parameters=yes", "select 1")
		if err == nil {
			return pooled
		}
		if time.Now().After(deadline) {
			log, _ := os.ReadFile(filepath.Join(dir, "log"))
			t.Fatalf("pgbouncer does not answer: %v\n%s", err, log)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// runBouncer starts pgbouncer with the file pgbouncer.ini in dir. The program parameter is the path of the executable.
// When the test ends, pgbouncer is stopped and dir is removed.
func runBouncer(t testing.TB, program, dir string) {
	t.Helper()
	cmd := exec.Command("/bin/sh", "-c", bouncerSupervisor, "sh", program, dir)
	cmd.Dir = dir
	// Give the supervising shell its own process group, so that it survives Ctrl-C on the test and can still clean up.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}

	// Like PostgreSQL, pgbouncer refuses to run as root.
	if os.Getuid() == 0 {
		credential, err := serverUser()
		if err != nil { // there is no other user to run it as
			t.Skip(err)
		}
		// Root's umask may have made the files unreadable for other users.
		for _, path := range []string{dir, filepath.Join(dir, "pgbouncer.ini")} {
			if err := os.Chown(path, int(credential.Uid), int(credential.Gid)); err != nil {
				t.Fatal(err)
			}
		}
		cmd.SysProcAttr.Credential = credential
	}

	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = stdin.Close()
		testenv.WaitFor(t, "pgbouncer to stop", func() { _ = cmd.Wait() })
	})
}
