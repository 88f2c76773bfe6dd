//go:build linux || darwin || freebsd

package server

import "golang.org/x/sys/unix"

// diskSpace returns the free space and the total size, in bytes, of the disk that holds folder. The free space counts
// only what the current user may use.
func diskSpace(folder string) (free, size uint64, err error) {
	var s unix.Statfs_t
	err = unix.Statfs(folder, &s)
	return uint64(s.Bavail) * uint64(s.Bsize), uint64(s.Blocks) * uint64(s.Bsize), err
}
