package server

import "golang.org/x/sys/windows"

// diskSpace returns the free space and the total size, in bytes, of the disk that holds folder. The free space counts
// only what the current user may use.
func diskSpace(folder string) (free, size uint64, err error) {
	name, err := windows.UTF16PtrFromString(folder)
	if err != nil {
		return free, size, err
	}
	err = windows.GetDiskFreeSpaceEx(name, &free, &size, nil)
	return free, size, err
}
