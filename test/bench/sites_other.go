//go:build !linux

package main

import (
	"errors"
	"io"
)

func measureSites([]string, io.Writer) ([]bar, error) {
	return nil, errors.New("the simulated network needs Linux")
}
