package pgtest

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	_ "github.com/lib/pq" // registers the database/sql driver "postgres"
)

// ErrMissing means that PostgreSQL is not installed, or may not be run here.
var ErrMissing = errors.New("PostgreSQL is not available")

// Cluster is a temporary PostgreSQL server for tests, with its own data directory and loopback port. If the tests run
// as root, the server runs as the user postgres, because PostgreSQL refuses to run as root.
type Cluster struct {
	port   int
	dir    string
	bin    string
	user   *syscall.Credential
	stdin  io.WriteCloser // the input of the supervisor script; closing it stops the server
	stdout *bufio.Reader  // the output of the supervisor script
	done   chan error
}

// supervisor is a shell script that runs a PostgreSQL server, and ensures that the server does not outlive the tests.
// Its two arguments are the directories of the PostgreSQL binaries and of the server's files.
//
// It reads commands such as "start" from standard input, one per line, and echoes each after carrying it out. The input
// ends when the test process exits, even by a crash. The script then stops the server and removes its files.
const supervisor = `
start() { "$1/postgres" -D "$2/data" >>"$2/log" 2>&1 </dev/null & pid=$!; }
all() { kill -"$1" $pid && kill -"$1" $(grep -ls "^PPid:.$pid\$" /proc/[0-9]*/status | cut -d/ -f3); } 2>/dev/null
stop() { [ -z "$frozen" ] || all CONT; kill -"$1" $pid 2>/dev/null; wait $pid; }
while read -r word; do
	case $word in
	start) start "$1" "$2" ;;
	crash) stop QUIT ;;
	stop) stop INT ;;
	freeze) all STOP; frozen=yes ;;
	thaw) all CONT; frozen= ;;
	esac
	echo "$word"
done
stop QUIT
rm -rf "$2"
`

// baseSettings is appended to the postgresql.conf of every test server. The format arguments are the port and the
// directory for the Unix socket. None of the settings weakens durability.
const baseSettings = `
listen_addresses = '127.0.0.1'
port = %d
unix_socket_directories = '%s'
max_connections = 100
shared_buffers = 64MB
autovacuum_naptime = 10s
log_min_messages = warning
log_min_error_statement = panic
`

// NewCluster creates and starts a temporary PostgreSQL server. The given lines are appended to its postgresql.conf. The
// server runs until [Cluster.Close] is called or the process exits.
func NewCluster(lines ...string) (*Cluster, error) {
	bin, err := findBinaries()
	if err != nil {
		return nil, err
	}
	return newCluster(bin, lines, "initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C.UTF-8")
}

// NewStandby creates and starts a new server that replicates c as a streaming standby. The given lines are appended to
// the standby's postgresql.conf.
func (c *Cluster) NewStandby(lines ...string) (*Cluster, error) {
	return newCluster(c.bin, lines,
		"pg_basebackup", "--dbname", c.Address("postgres"), "--write-recovery-conf", "--checkpoint=fast")
}

// Promote makes a standby the primary, and waits until it accepts writes.
func (c *Cluster) Promote() error { return Exec(c.Address("postgres"), "select pg_promote()") }

// Tool returns the path of a PostgreSQL program, such as pg_dump, from the same installation as the server.
func (c *Cluster) Tool(name string) string { return filepath.Join(c.bin, name) }

// newCluster creates and starts a temporary PostgreSQL server, using the binaries in the directory bin. The program
// parameter names the command that creates the data directory: initdb or pg_basebackup. The lines are appended to
// postgresql.conf.
//
// If the server does not start answering, newCluster returns the Cluster as well as the error. The caller must then
// close the Cluster, because its supervisor script is already running.
func newCluster(bin string, lines []string, program string, args ...string) (*Cluster, error) {
	cluster := &Cluster{bin: bin, done: make(chan error, 1)}
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		credential, err := serverUser()
		if err != nil {
			return nil, err
		}
		cluster.user = credential
	}

	// If setup fails, remove the directory here. Once the supervisor script is running, the script removes it.
	if err := cluster.init(lines, program, args); err != nil {
		_ = os.RemoveAll(cluster.dir)
		return nil, err
	}
	if err := cluster.startSupervisor(); err != nil {
		_ = os.RemoveAll(cluster.dir)
		return nil, err
	}
	return cluster, cluster.Start()
}

// findBinaries returns the directory that holds the PostgreSQL server programs. Unless [EnvBin] names one, it
// prefers the newest version under /usr/lib/postgresql, where Debian installs them, and otherwise looks for initdb on
// the PATH. It returns ErrMissing if it finds neither.
func findBinaries() (string, error) {
	if bin := os.Getenv(EnvBin); bin != "" {
		return bin, nil
	}

	// Debian does not put the server's programs on the PATH.
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if err != nil {
		return "", err
	}
	if len(found) == 0 {
		path, err := exec.LookPath("initdb")
		if err != nil {
			return "", ErrMissing
		}
		return filepath.Dir(path), nil
	}

	// The version is the path element that "*" matched. A version that is not an integer, such as 9.6, counts as 0.
	version := func(path string) int {
		n, _ := strconv.Atoi(strings.Split(path, "/")[4])
		return n
	}
	newest := slices.MaxFunc(found, func(a, b string) int { return version(a) - version(b) })
	return filepath.Dir(newest), nil
}

// serverUser returns the uid and gid of the system user postgres, under which servers are started when the tests run as
// root. It returns ErrMissing if there is no such user.
func serverUser() (*syscall.Credential, error) {
	owner, err := user.Lookup("postgres")
	if err != nil {
		return nil, fmt.Errorf("%w: root cannot run it, and there is no user postgres", ErrMissing)
	}

	uid, err := strconv.ParseUint(owner.Uid, 10, 32)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.ParseUint(owner.Gid, 10, 32)
	if err != nil {
		return nil, err
	}
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
}

// init creates a new PostgreSQL server's files in a temporary directory, and picks its port. The program parameter
// names the command that creates the data files, initdb or pg_basebackup, and args are its arguments. The lines are
// extra settings for postgresql.conf.
func (c *Cluster) init(lines []string, program string, args []string) (err error) {
	c.dir, err = os.MkdirTemp("", "motcua-postgres-")
	if err != nil {
		return err
	}
	if c.user != nil { // root created the directory, but the server's user must be able to write to it
		if err := os.Chown(c.dir, int(c.user.Uid), int(c.user.Gid)); err != nil {
			return err
		}
	}

	// The files will be thrown away, so there is no need to wait until they are on the disk.
	data := filepath.Join(c.dir, "data")
	args = append(args, "-D", data, "--no-sync")
	output, err := c.command(program, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", program, err, output)
	}

	c.port, err = FreePort()
	if err != nil {
		return err
	}

	conf, err := os.OpenFile(filepath.Join(data, "postgresql.conf"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(conf, baseSettings+"%s\n", c.port, c.dir, strings.Join(lines, "\n"))
	return errors.Join(err, conf.Close())
}

// command returns an exec.Cmd that runs as the server's user, in the cluster's directory. A name without a slash, such
// as "initdb", is looked up among the PostgreSQL binaries.
func (c *Cluster) command(name string, args ...string) *exec.Cmd {
	if !strings.Contains(name, "/") {
		name = filepath.Join(c.bin, name)
	}

	cmd := exec.Command(name, args...)
	cmd.Dir = c.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: c.user}
	return cmd
}

// startSupervisor starts the shell script that controls the PostgreSQL server (see supervisor), and stores the script's
// input and output pipes in c. The server itself does not run until [Cluster.Start] is called.
//
// It also adds the input pipe to the global pipes map. The garbage collector could otherwise close the pipe, which
// would stop the server.
func (c *Cluster) startSupervisor() error {
	cmd := c.command("/bin/sh", "-c", supervisor, "sh", c.bin, c.dir)
	cmd.SysProcAttr.Setpgid = true // so that Ctrl-C on the test does not reach the server
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}

	if err := cmd.Start(); err != nil {
		return err
	}

	c.stdin = stdin
	c.stdout = bufio.NewReader(stdout)
	pipes.Store(c.stdin, true)
	go func() { c.done <- cmd.Wait() }()
	return nil
}

// pipes keeps the standard input of each test server's control script reachable, as a map key. Otherwise the garbage
// collector could close the pipe, and the script would stop its server. It is a sync.Map because several servers may
// start at once.
var pipes sync.Map

// send writes a command, such as "start" or "crash", to the shell script that controls the server. It waits until the
// script echoes the command, which means that the script has carried it out.
func (c *Cluster) send(word string) error {
	if _, err := fmt.Fprintln(c.stdin, word); err != nil {
		return err
	}

	echoed := make(chan error, 1)
	go func() {
		_, err := c.stdout.ReadString('\n')
		echoed <- err
	}()
	return awaitSupervisor(word, echoed)
}

// awaitSupervisor waits for the script that controls the server to finish an action, and returns the value received
// from result. It gives up after two minutes, with an error that names the action.
func awaitSupervisor(action string, result <-chan error) error {
	select {
	case err := <-result:
		return err
	case <-time.After(2 * time.Minute):
		return fmt.Errorf("timed out waiting for PostgreSQL to %s", action)
	}
}

// Start starts the server and waits until it answers.
func (c *Cluster) Start() error {
	if err := c.send("start"); err != nil {
		return err
	}

	var err error
	deadline := time.Now().Add(time.Minute)
	for time.Now().Before(deadline) {
		err = Exec(c.Address("postgres"), "select 1")
		if err == nil {
			return nil
		}
		time.Sleep(20 * time.Millisecond)
	}

	log, _ := os.ReadFile(filepath.Join(c.dir, "log"))
	return fmt.Errorf("the server does not answer: %w\n%s", err, log)
}

// Crash stops the server immediately, like a power cut. It recovers at the next Start.
func (c *Cluster) Crash() error { return c.send("crash") }

// Freeze suspends all processes of the server, so that it accepts connections and never answers.
func (c *Cluster) Freeze() error { return c.send("freeze") }

// Thaw resumes a server that was suspended by [Cluster.Freeze].
func (c *Cluster) Thaw() error { return c.send("thaw") }

// Stop ends every session and shuts the server down cleanly.
func (c *Cluster) Stop() error { return c.send("stop") }

// Address returns the URL for connecting to the named database as the superuser.
func (c *Cluster) Address(database string) string {
	return fmt.Sprintf("postgres://postgres@127.0.0.1:%d/%s?sslmode=disable", c.port, database)
}

// Close stops the server and removes its files.
func (c *Cluster) Close() error {
	if err := c.stdin.Close(); err != nil {
		return err
	}
	return awaitSupervisor("exit", c.done)
}

// Exec connects to the PostgreSQL database with the given URL, runs one statement, and disconnects. It times out after
// a minute.
func Exec(address, statement string, args ...any) error {
	db, err := sql.Open("postgres", address)
	if err != nil {
		return err
	}
	defer db.Close()

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_, err = db.ExecContext(ctx, statement, args...)
	return err
}

// FreePort returns an unused TCP port on the loopback interface, for a server that is about to start. The port is below
// the usual ephemeral range, so that an outgoing connection cannot take it in the meantime.
func FreePort() (int, error) {
	for {
		port := 20000 + rand.IntN(10000)
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if errors.Is(err, syscall.EADDRINUSE) {
			continue
		}
		if err != nil {
			return 0, err
		}
		return port, listener.Close()
	}
}
