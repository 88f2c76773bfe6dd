package bench

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// resetPeakMemory has Linux count the peak of this process's memory anew.
func resetPeakMemory() { _ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) }

// peakMemory is the most memory that a process held since it began or forgot, in bytes; nil
// where the system does not tell.
func peakMemory(process int) *int64 {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", process))
	for line := range strings.Lines(string(b)) {
		if rest, found := strings.CutPrefix(line, "VmHWM:"); found {
			if kib, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSpace(rest), " kB"), 10, 64); err == nil {
				bytes := kib * 1024
				return &bytes
			}
		}
	}
	return nil
}
