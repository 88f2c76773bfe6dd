//go:build unix

package sqlite

import (
	"io/fs"
	"syscall"
)

// inodeOf returns the number that a file keeps when it is renamed. It omits the device, whose number can change when
// the machine restarts.
func inodeOf(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }
