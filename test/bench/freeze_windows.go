package main

import "errors"

func (p *process) freeze() error { return errors.New("cannot suspend a process on Windows") }
