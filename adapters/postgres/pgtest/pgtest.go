// Package pgtest provides PostgreSQL for tests and benchmarks: an empty database per test,
// throw-away servers, a pooler, and a proxy that cuts connections. It uses the server in
// MOTCUA_TEST_POSTGRES_DSN, or starts one from the binaries installed on this machine. It keeps no
// data.
//
//	url := pgtest.Start(t) // skips t if PostgreSQL is not available
//	s, err := postgres.Open(ctx, postgres.Config{URL: url, Mode: postgres.Create})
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

// EnvDSN names the environment variable with the URL of a server on which tests may create
// databases and roles.
const EnvDSN = "MOTCUA_TEST_POSTGRES_DSN"

// EnvEnable names the environment variable that, if not empty, lets tests start their own server. The build tag
// "full" does the same.
const EnvEnable = "MOTCUA_TEST_POSTGRES"

// shared is the server that [Start] uses for all tests of the process.
var shared struct {
	once    sync.Once
	address string
	err     error
	next    atomic.Int64 // numbers the databases
}

// OwnCluster starts a server for a single test, which may crash or stop it. It skips the test
// under -short, and unless PostgreSQL is installed and tests may start it; see [EnvEnable].
func OwnCluster(t testing.TB, settings ...string) *Cluster {
	t.Helper()
	skipIfShort(t)
	c, err := clusterIfAllowed(settings...)
	skipOrFail(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func clusterIfAllowed(settings ...string) (*Cluster, error) {
	if !testenv.Full && os.Getenv(EnvEnable) == "" {
		return nil, fmt.Errorf("%w: neither -tags full nor %s is set", ErrMissing, EnvEnable)
	}
	return NewCluster(settings...)
}

// skipIfShort skips the test under -short, whatever the environment says.
func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short uses no PostgreSQL")
	}
}

// skipOrFail skips the test on ErrMissing and fails it on any other error.
func skipOrFail(t testing.TB, err error) {
	t.Helper()
	if errors.Is(err, ErrMissing) {
		t.Skipf("%v, and %s names no server", err, EnvDSN)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Start returns the owner's URL of a new, empty database. All tests of the process share one
// cluster, which is removed when the process ends, however it ends. On an external server the
// database is dropped when the test ends. Start skips the test under -short, or if there is no server.
func Start(t testing.TB) string {
	t.Helper()
	skipIfShort(t)

	shared.once.Do(func() { shared.address, shared.err = findOrStartServer() })
	skipOrFail(t, shared.err)
	return create(t, shared.address, "")
}

// findOrStartServer returns the URL in [EnvDSN], or else that of a new cluster.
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

// Copy returns the URL of a copy of the database at address, which must have no connections. This
// is faster than migrating a new one.
func Copy(t testing.TB, address string) string {
	t.Helper()
	original, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	return create(t, address, ` template `+strings.TrimPrefix(original.Path, "/"))
}

// create makes a database on the server at address, and returns its URL. options end the statement that creates it.
func create(t testing.TB, address, options string) string {
	t.Helper()
	parsed, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}

	// Connect to the maintenance database, because a template cannot be copied while another session is connected to
	// it, as that of a second copy would be.
	parsed.Path = "/postgres"
	server := parsed.String()

	name := fmt.Sprintf("motcua_test_%d_%d", os.Getpid(), shared.next.Add(1))
	if err := Exec(server, `create database `+name+options); err != nil {
		t.Fatal(err)
	}
	if os.Getenv(EnvDSN) != "" { // otherwise it is removed with the cluster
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

// bouncerSupervisor runs pgbouncer until its input ends. It uses KILL because a shell's background
// jobs ignore the gentler signals, and pgbouncer has nothing to save.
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

// Bouncer starts pgbouncer in transaction mode in front of the database at address, and returns the URL that goes
// through it. pgbouncer connects to the server as user. Bouncer skips the test if pgbouncer is not installed.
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

// runBouncer starts pgbouncer with the configuration in dir. When the test ends, it stops the program and removes dir.
func runBouncer(t testing.TB, program, dir string) {
	t.Helper()
	cmd := exec.Command("/bin/sh", "-c", bouncerSupervisor, "sh", program, dir)
	cmd.Dir = dir
	// In a process group of its own, the script survives an interrupt of the test, and can still clean up.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}

	// Like PostgreSQL, pgbouncer refuses to run as root.
	if os.Getuid() == 0 {
		credential, err := serverUser()
		if err != nil { // with no other user to run it as, pgbouncer is as good as not installed
			t.Skip(err)
		}
		// Root's umask may have closed the configuration to other users.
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
