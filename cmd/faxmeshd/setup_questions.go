package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// maxAnswers limits the attempts at one question, since a closed terminal answers endlessly.
const maxAnswers = 5

// A question asks for the value of a flag that was not given.
type question struct {
	prompt    string
	value     *string
	suggested string // taken if the answer is empty
	check     func() error
}

// ask repeats q until its answer is valid.
func (a *app) ask(q question) error {
	if *q.value != "" {
		return nil
	}
	if q.suggested != "" {
		q.prompt += " [" + q.suggested + "]"
	}
	for range maxAnswers {
		answer, err := a.Line(q.prompt + ": ")
		if err != nil {
			return err
		}
		*q.value = cmp.Or(answer, q.suggested)
		if err = q.check(); err == nil {
			return nil
		}
		fmt.Fprintf(a.Err, "  %v\n", err)
	}
	return errors.New("no valid answer; nothing was created")
}

// askIdentity asks for the name and site of a new node.
func (a *app) askIdentity(s *setup) error {
	if err := a.ask(question{"Name of this server", &s.name, hostName(), func() error { return fax.CheckName("node", s.name) }}); err != nil {
		return err
	}
	if s.site == "" && len(s.sites) > 0 {
		return a.chooseSite(s)
	}
	return a.ask(question{"Site, such as the town or building", &s.site, s.name, func() error { return naming.CheckSite(s.site) }})
}

// askOrganisation asks for the facts that a new cluster stores.
func (a *app) askOrganisation(s *setup) error {
	valid := func() error { _, _, err := s.file(); return err }
	validCountry := func() error {
		if len(s.country) > 2 {
			return errors.New("enter the country's two-letter code")
		}
		return valid()
	}
	if err := a.ask(question{"Country of the telephone lines, such as DE or US", &s.country, "", validCountry}); err != nil {
		return err
	}
	if s.country != "" {
		if err := a.ask(question{"Area code, if any", &s.area, "", valid}); err != nil {
			return err
		}
	}
	return a.ask(question{"Web address, such as fax.example.com (empty: this machine's IP address)", &s.url, "", valid})
}

// askBackupDisk asks where a new cluster writes its backups.
func (a *app) askBackupDisk(disk *string) error {
	return a.ask(question{"Folder for backups, on another disk (empty: choose it later)", disk, "", func() error {
		if info, err := os.Stat(*disk); *disk != "" && (err != nil || !info.IsDir()) {
			return fmt.Errorf("there is no folder %s; mount the backup disk there first", *disk)
		}
		return nil
	}})
}

// hostName returns the machine's name without its domain, or "" if it cannot name a node.
func hostName() string {
	full, _ := os.Hostname()
	name, _, _ := strings.Cut(strings.ToLower(full), ".")
	if name == "localhost" || net.ParseIP(full) != nil || fax.CheckName("node", name) != nil {
		return ""
	}
	return name
}
