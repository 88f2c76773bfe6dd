package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Machine describes the hardware and software on which the benchmarks ran.
type Machine struct {
	CPU    string   `json:"cpu"`
	Cores  int      `json:"cores"`
	OS     string   `json:"os"`
	Go     string   `json:"go"`
	Stores []string `json:"stores"`
}

func thisMachine() Machine {
	return Machine{
		CPU: procField("/proc/cpuinfo", "model name"), Cores: runtime.NumCPU(),
		OS: runtime.GOOS + "/" + runtime.GOARCH, Go: runtime.Version(),
	}
}

// resetPeakMemory resets Linux's record of the peak memory of a process, which peakMemory reads. On other systems it
// does nothing.
func resetPeakMemory(pid int) {
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0)
}

// peakMemory returns the peak resident memory of a process in bytes, or nil if the system does not report it.
func peakMemory(pid int) *int64 {
	highWaterMark := procField(fmt.Sprintf("/proc/%d/status", pid), "VmHWM")
	kib, err := strconv.ParseInt(strings.TrimSuffix(highWaterMark, " kB"), 10, 64)
	if err != nil {
		return nil
	}
	return new(kib * 1024)
}

// procField returns the value of the first "field: value" line in a file such as /proc/cpuinfo. It returns "" if there
// is no such line, or if the file cannot be read.
func procField(file, field string) string {
	b, _ := os.ReadFile(file)
	for line := range strings.Lines(string(b)) {
		if name, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) == field {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// ownCPU returns the user and system CPU time that this process has used so far, or 0 if that cannot be read.
func ownCPU() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// processCPU returns the CPU time that the threads of a process have used so far, or 0 if the system does not report
// it. Unlike readProcess, it is precise enough to measure one request.
func processCPU(pid int) (total time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is well formed
	for _, path := range threads {
		b, _ := os.ReadFile(path)
		running, _, _ := strings.Cut(string(b), " ")
		nanoseconds, _ := strconv.ParseInt(running, 10, 64) // 0 for a thread that has just ended
		total += time.Duration(nanoseconds)
	}
	return total
}

// ticksPerSecond is the unit of CPU times in /proc.
const ticksPerSecond = 100

// serverCPU returns the total CPU time that a local PostgreSQL server has used: its main process (the postmaster) and
// all its children, running or ended. The session parameter is the process ID of any of the server's sessions. The
// result is 0 if the server is not found in /proc.
func serverCPU(session int) time.Duration {
	postmaster, _ := readProcess(session)
	if name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", postmaster)); string(name) != "postgres\n" {
		return 0 // for example, the server is on another machine
	}

	var ticks int64
	statFiles, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is well formed
	for _, path := range statFiles {
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		if err != nil {
			continue // not a process: the pattern tests only the first character of the name
		}

		// Linux adds an ended child's time to its parent, so the postmaster's figure covers past sessions.
		parent, used := readProcess(pid)
		if pid == postmaster {
			ticks += used.own + used.ended
		} else if parent == postmaster {
			ticks += used.own
		}
	}
	return time.Duration(ticks) * time.Second / ticksPerSecond
}

// cpuTicks holds the CPU time of a process and of its ended children, in the clock ticks that /proc uses.
type cpuTicks struct{ own, ended int64 }

// readProcess returns the parent's process ID and the CPU time of process pid, from /proc. It returns zeros if the
// process cannot be read.
func readProcess(pid int) (parent int, u cpuTicks) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, u
	}
	_, rest, _ := strings.Cut(string(b), ") ") // skip the command name, which may contain spaces
	f := strings.Fields(rest)
	if len(f) < 15 {
		return 0, u
	}
	n := func(i int) int64 { v, _ := strconv.ParseInt(f[i], 10, 64); return v }
	return int(n(1)), cpuTicks{own: n(11) + n(12), ended: n(13) + n(14)}
}
