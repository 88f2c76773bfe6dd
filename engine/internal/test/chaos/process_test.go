package chaos

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// process is one node as the storm sees it, across restarts.
type process struct {
	name   string
	proxy  *pgtest.Proxy
	ledger *ledger
	lease  time.Duration
	blind  bool // it uses its own clock

	mu      sync.Mutex
	cmd     *exec.Cmd // nil: not running
	in      io.WriteCloser
	gone    chan struct{} // closed when the process has ended and its output is read
	up      bool
	stopped bool
	nap     time.Duration // how long its next self-imposed pause lasts
}

// start starts the process. It gets its own process group, so that even a paused node is
// hung up when the test ends, in whatever way.
func (p *process) start(seed uint64) error {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), nodeURL+"="+p.proxy.URL(), nodeSeed+"="+fmt.Sprint(seed), nodeLease+"="+p.lease.String())
	if p.blind {
		cmd.Env = append(cmd.Env, nodeBlind+"=1")
	}
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	gone := make(chan struct{})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cmd, p.in, p.gone, p.up, p.stopped = cmd, in, gone, false, false
	go func() {
		defer close(gone)
		lines := bufio.NewScanner(out)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			var l line
			if err := json.Unmarshal(lines.Bytes(), &l); err != nil {
				break // torn by a kill
			}
			p.readOutput(&l)
		}
		_ = cmd.Wait()
	}()
	return nil
}

func (p *process) readOutput(l *line) {
	switch l.What {
	case reportUp:
		p.mu.Lock()
		p.up = true
		p.mu.Unlock()
	case reportPause:
		p.mu.Lock()
		p.stopped = true
		time.AfterFunc(p.nap, p.wake)
		p.mu.Unlock()
	}
	p.ledger.record(p.name, l)
}

// tell sends an instruction to the process, if it runs.
func (p *process) tell(o instruction) {
	b, err := json.Marshal(o)
	if err != nil {
		panic(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd != nil && !p.stopped { // a stopped one does not read
		_, _ = p.in.Write(append(b, '\n'))
	}
}

// setClocks sets the errors of the node's engine clock and machine clock. Zero makes a clock correct again.
func (p *process) setClocks(clock, machine time.Duration) {
	a, b := clock.Microseconds(), machine.Microseconds()
	p.tell(instruction{Clock: &a})
	p.tell(instruction{Machine: &b})
}

// signal sends a signal to the process, if it runs.
func (p *process) signal(s syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd == nil {
		return
	}
	_ = p.cmd.Process.Signal(s)
	switch s {
	case syscall.SIGSTOP:
		p.stopped = true
	case syscall.SIGCONT:
		p.stopped = false
	}
}

func (p *process) wake() { p.signal(syscall.SIGCONT) }

// kill kills the process and waits until its output is read.
func (p *process) kill() bool {
	p.signal(syscall.SIGKILL)
	return p.wait(time.Minute)
}

// end asks the process to stop, and reports whether it did.
func (p *process) end(within time.Duration) bool {
	p.mu.Lock()
	if p.cmd != nil {
		_ = p.in.Close()
	}
	p.mu.Unlock()

	// A node that got the instruction Doze pauses before its next change under a lease. That change may come only now,
	// when the node takes over from one that has ended. Keep waking the node, because the storm itself caused that
	// pause.
	for deadline := time.Now().Add(within); time.Now().Before(deadline); {
		p.wake()
		if p.wait(100 * time.Millisecond) {
			return true
		}
	}
	return false
}

func (p *process) wait(within time.Duration) bool {
	p.mu.Lock()
	gone, running := p.gone, p.cmd != nil
	p.mu.Unlock()
	if !running {
		return true
	}
	select {
	case <-gone:
		p.mu.Lock()
		defer p.mu.Unlock()
		p.cmd = nil
		return true
	case <-time.After(within):
		return false
	}
}

func (p *process) isUp() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cmd != nil && p.up && !p.stopped
}
