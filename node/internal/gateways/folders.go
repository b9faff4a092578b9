package gateways

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/infolder"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
)

// FolderPollInterval is the time between two looks into a watched folder.
const FolderPollInterval = 2 * time.Second

// WatchFolder polls a folder and faxes the documents in it until ctx is done. A poll that hangs
// on a dead network share raises an alarm and does not delay shutdown.
func (s *Service) WatchFolder(ctx context.Context, cfg settings.InFolder) {
	const stalled = 15 * time.Minute
	folder := &infolder.Folder{Dir: cfg.Dir, Settle: cfg.Settle, Node: s.Cluster.Name(), Alone: s.Cluster.IsIsland}
	folder.Notify = func(ctx context.Context, notice infolder.Notice) error {
		return s.mailRefusedFile(ctx, cfg.Account, notice)
	}
	raise := func(err error) {
		s.Conditions.Raise(fax.AlarmGateway, cfg.Section, fmt.Sprintf("documents in %s are waiting to be sent: %v", cfg.Dir, err))
	}
	for pause.For(ctx, FolderPollInterval) == nil {
		done := make(chan error, 1)
		go func() {
			defer time.AfterFunc(stalled, func() { raise(errors.New("the folder does not respond")) }).Stop()
			account, err := s.Desk.ActAs(cfg.Account)
			var a fax.Account
			if err == nil {
				a, err = account.Account()
			}
			if err == nil && slices.ContainsFunc(s.Cluster.Members(), func(m members.Status) bool { return m.Site != s.Settings().Site }) {
				account.Numbers = gatewayNumbers{account.Numbers, s, folder.WatchedBy}
				err = folder.Announce()
			}
			if err == nil {
				folder.AccountCreated = a.Created.Time()
				err = folder.Poll(ctx, account, time.Now())
			}
			s.Conditions.Raise(fax.AlarmGateway, cfg.Section+" refused", folder.Refused()) // no text, no alarm
			s.Conditions.Raise(fax.AlarmGateway, cfg.Section+" overlooked", folder.Overlooked())
			done <- err
		}()
		select {
		case <-ctx.Done():
		case err := <-done:
			if err == nil {
				s.Conditions.Clear(fax.AlarmGateway, cfg.Section)
			} else if ctx.Err() == nil {
				raise(err)
			}
		}
	}
}

// mailRefusedFile mails a notice to the named account, if that gets mail about failed faxes.
func (s *Service) mailRefusedFile(ctx context.Context, account string, notice infolder.Notice) error {
	to, err := s.Cluster.Ledger().MailAccount(account)
	if err != nil || !slices.Contains(to.Notify, fax.MailFailed) {
		return err
	}
	kind := mailout.EventFileRefused
	if notice.Changed {
		kind = mailout.EventFileChanged
	}
	return s.mailTo(ctx, to, fax.Event{Kind: kind, Fax: notice.ID, At: fax.At(notice.At), Text: notice.Text})
}
