//go:build !windows

package main

import (
	"context"
	"errors"
)

var errNotWindows = errors.New("this command manages a Windows service; on Linux, use the systemd unit faxmeshd.service (docs/start/install.md)")

func runAsService() (status int, isService bool) { return 0, false }

func (*app) installService(context.Context, string, bool) error { return errNotWindows }

func (*app) removeService(context.Context) error { return errNotWindows }
