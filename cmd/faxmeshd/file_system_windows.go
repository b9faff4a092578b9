package main

import (
	"os"

	"golang.org/x/sys/windows"
)

// sameFileSystem reports whether two existing files are on one volume.
func sameFileSystem(a, b string) bool {
	x, errA := volumeSerial(a)
	y, errB := volumeSerial(b)
	return errA == nil && errB == nil && x == y
}

func volumeSerial(name string) (uint32, error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var info windows.ByHandleFileInformation
	err = windows.GetFileInformationByHandle(windows.Handle(f.Fd()), &info)
	return info.VolumeSerialNumber, err
}
