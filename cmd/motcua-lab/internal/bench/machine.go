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

// Machine describes the machine that was measured.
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

// resetPeakMemory resets Linux's record of this process's peak memory.
func resetPeakMemory() { _ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) }

// peakMemory returns the peak resident memory of a process in bytes, or nil if the system does not report it.
func peakMemory(pid int) *int64 {
	highWaterMark := procField(fmt.Sprintf("/proc/%d/status", pid), "VmHWM")
	kib, err := strconv.ParseInt(strings.TrimSuffix(highWaterMark, " kB"), 10, 64)
	if err != nil {
		return nil
	}
	return new(kib * 1024)
}

// procField returns the first value of a field in a "name: value" file of /proc, or "" if there is none.
func procField(file, field string) string {
	b, _ := os.ReadFile(file)
	for line := range strings.Lines(string(b)) {
		if name, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) == field {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// ownCPU returns the CPU time of this process.
func ownCPU() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// ticksPerSecond is the unit of CPU times in /proc.
const ticksPerSecond = 100

// serverCPU returns the CPU time of the PostgreSQL server that a session's process belongs to: the postmaster and its
// running and ended children. It returns 0 if /proc does not show that server.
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

		// The time of a child that has ended is added to its parent's, so the postmaster accounts for past sessions.
		parent, used := readProcess(pid)
		if pid == postmaster {
			ticks += used.own + used.ended
		} else if parent == postmaster {
			ticks += used.own
		}
	}
	return time.Duration(ticks) * time.Second / ticksPerSecond
}

// cpuTicks is the CPU time of a process, and of its ended children.
type cpuTicks struct{ own, ended int64 }

// readProcess returns the parent and CPU time of a process, or zeros if there is no such process.
func readProcess(pid int) (parent int, u cpuTicks) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, u
	}
	_, rest, _ := strings.Cut(string(b), ") ") // the name may contain spaces
	f := strings.Fields(rest)
	if len(f) < 15 {
		return 0, u
	}
	n := func(i int) int64 { v, _ := strconv.ParseInt(f[i], 10, 64); return v }
	return int(n(1)), cpuTicks{own: n(11) + n(12), ended: n(13) + n(14)}
}
