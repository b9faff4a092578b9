//go:build !linux

package main

import (
	"errors"
	"io"
)

func measureSites([]string, io.Writer) ([]bar, error) {
	return nil, errors.New("the simulated network needs Linux")
}

func measureCapacity([]string, io.Writer) ([]bar, error) {
	return nil, errors.New("the simulated network and the processor times need Linux")
}
