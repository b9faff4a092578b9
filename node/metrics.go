package node

import (
	"context"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/node/metrics"
)

func (h health) Metrics(ctx context.Context, w io.Writer) (err error) {
	s, l := metrics.State{Raft: h.cluster.Position()}, h.cluster.Ledger()
	s.WebCertificate = h.certificates.Expiry()
	if s.Report, err = h.cluster.Report(ctx); err != nil {
		return err
	}
	if s.LongestDue, err = l.LongestDue(time.Now()); err != nil {
		return err
	}
	if s.Alarms, err = l.ActiveAlarms(); err != nil {
		return err
	}
	s.Alarms = h.monitor.AddUnstored(s.Alarms)
	if s.Destinations, err = l.DestinationQueues(); err != nil {
		return err
	}
	return s.Write(w, &h.counts)
}

func (health) MetricsType() string { return metrics.ContentType }
