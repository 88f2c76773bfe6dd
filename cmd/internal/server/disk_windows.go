package server

import "golang.org/x/sys/windows"

// diskSpace returns the bytes that this user may still write to the disk of a folder, and the size of that disk.
func diskSpace(folder string) (free, size uint64, err error) {
	name, err := windows.UTF16PtrFromString(folder)
	if err != nil {
		return free, size, err
	}
	err = windows.GetDiskFreeSpaceEx(name, &free, &size, nil)
	return free, size, err
}
