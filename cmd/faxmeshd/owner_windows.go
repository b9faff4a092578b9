package main

import "log/slog"

// On Windows, new files inherit the access rights of the data directory, whoever creates them.

func prepareHandOver(string) func() error { return func() error { return nil } }

func handOverFolder(_, _ string) error { return nil }

func becomeOwner(string, *slog.Logger) error { return nil }

func switchToOwner(string) error { return nil }

func checkOwnership(string) error { return nil }
