//go:build linux || darwin || freebsd

package server

import "golang.org/x/sys/unix"

// diskSpace returns the bytes that this user may still write to the disk of a folder, and the size of that disk.
func diskSpace(folder string) (free, size uint64, err error) {
	var s unix.Statfs_t
	err = unix.Statfs(folder, &s)
	return uint64(s.Bavail) * uint64(s.Bsize), uint64(s.Blocks) * uint64(s.Bsize), err
}
