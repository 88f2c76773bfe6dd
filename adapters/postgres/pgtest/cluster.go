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

	_ "github.com/lib/pq" // the driver "postgres"
)

// ErrMissing means that PostgreSQL is not installed, or may not be run here.
var ErrMissing = errors.New("PostgreSQL is not available")

// Cluster is a throw-away server with its own folder and loopback port. PostgreSQL refuses to run
// as root, so under root it runs as the user postgres.
type Cluster struct {
	port   int
	dir    string
	bin    string
	user   *syscall.Credential
	stdin  io.WriteCloser // the supervisor's input; closing it ends the server
	stdout *bufio.Reader  // the supervisor's output
	done   chan error
}

// supervisor is a script that runs the server and takes one command per line. Its input ends when
// this process does, however that happens; it then stops the server and removes the files.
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

// baseSettings are appended to the defaults of initdb. None of them weakens durability.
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

// NewCluster creates and starts a cluster, with lines appended to its configuration. It lasts until
// Close or the end of the process.
func NewCluster(lines ...string) (*Cluster, error) {
	bin, err := findBinaries()
	if err != nil {
		return nil, err
	}
	return newCluster(bin, lines, "initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C.UTF-8")
}

// NewStandby creates and starts a standby of the cluster, with lines appended to its configuration.
func (c *Cluster) NewStandby(lines ...string) (*Cluster, error) {
	return newCluster(c.bin, lines,
		"pg_basebackup", "--dbname", c.Address("postgres"), "--write-recovery-conf", "--checkpoint=fast")
}

// Promote makes a standby the primary, and waits until it accepts writes.
func (c *Cluster) Promote() error { return Exec(c.Address("postgres"), "select pg_promote()") }

// Tool returns the path of one of the server's programs, such as pg_dump.
func (c *Cluster) Tool(name string) string { return filepath.Join(c.bin, name) }

// newCluster starts a cluster on the files that a program creates. If the server then does not answer, it returns
// the cluster together with the error, so that the caller can close it: its supervisor is running by then.
func newCluster(bin string, lines []string, program string, args ...string) (*Cluster, error) {
	cluster := &Cluster{bin: bin, done: make(chan error, 1)}
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		credential, err := serverUser()
		if err != nil {
			return nil, err
		}
		cluster.user = credential
	}

	// Once the supervisor runs, it is the one that removes the folder.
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

// findBinaries returns the folder of the newest version that is installed in Debian's layout, or else the folder of
// the initdb on the PATH.
func findBinaries() (string, error) {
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

	// The version is what the star has matched. One that is not an integer, such as the old 9.6, counts as 0.
	version := func(path string) int {
		n, _ := strconv.Atoi(strings.Split(path, "/")[4])
		return n
	}
	newest := slices.MaxFunc(found, func(a, b string) int { return version(a) - version(b) })
	return filepath.Dir(newest), nil
}

// serverUser returns the user postgres, or ErrMissing.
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

// init creates the cluster's folder, has a program create the data files in it, and appends baseSettings and lines to
// the configuration.
func (c *Cluster) init(lines []string, program string, args []string) (err error) {
	c.dir, err = os.MkdirTemp("", "motcua-postgres-")
	if err != nil {
		return err
	}
	if c.user != nil { // root has made the folder, and the server's user must be able to write to it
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

// command returns a command that runs as the server's user, in the cluster's folder. A name without a slash is one
// of the server's programs.
func (c *Cluster) command(name string, args ...string) *exec.Cmd {
	if !strings.Contains(name, "/") {
		name = filepath.Join(c.bin, name)
	}

	cmd := exec.Command(name, args...)
	cmd.Dir = c.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: c.user}
	return cmd
}

// startSupervisor starts the script supervisor and keeps its pipes. The server does not run until [Cluster.Start].
func (c *Cluster) startSupervisor() error {
	cmd := c.command("/bin/sh", "-c", supervisor, "sh", c.bin, c.dir)
	cmd.SysProcAttr.Setpgid = true // keep the test's interrupt from reaching the server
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

// pipes keeps the supervisors' inputs from being garbage collected, which would close them. They are its keys.
// Several clusters may start at once.
var pipes sync.Map

// send gives the supervisor a command, and waits for the echo which says that it is done.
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

// awaitSupervisor returns the result of one of the supervisor's actions, or an error after two minutes.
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

// Thaw lets a frozen server go on.
func (c *Cluster) Thaw() error { return c.send("thaw") }

// Stop ends every session and shuts the server down cleanly.
func (c *Cluster) Stop() error { return c.send("stop") }

// Address returns the superuser's URL of a database in the cluster.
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

// Exec runs one statement on the server at address.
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

// FreePort returns an unused loopback port. It is below the usual ephemeral range, from which an outgoing
// connection could take it before the server does.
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
