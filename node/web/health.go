package web

import (
	"context"
	"crypto/rand"
	"io"
	"net/http"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
)

const healthPath = "/healthz"

// Health reports the state of the node to monitoring systems.
type Health interface {
	// Ready returns nil if the node can serve users, and the reason otherwise.
	Ready() error
	// Metrics writes the node's metrics in the format that MetricsType names.
	Metrics(ctx context.Context, w io.Writer) error
	MetricsType() string
}

// registerHealth registers /healthz, /readyz and /metrics. Metrics, and the reason why a node is
// not ready, require an API token with scope status or admin, except from a program on this machine.
func (s *Server) registerHealth(mux *http.ServeMux) {
	probe := func(path string, serve http.HandlerFunc) {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, q *http.Request) {
			w.Header().Set("Content-Security-Policy", contentSecurityPolicy(nil)) // names no other node
			serve(w, q)
		})
	}
	probe(healthPath, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") })
	if s.cfg.Health == nil {
		return
	}
	detailed := s.monitoringHandler(func(w http.ResponseWriter, _ *http.Request) error {
		if err := s.cfg.Health.Ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return nil
		}
		_, err := io.WriteString(w, "ready\n")
		return err
	})
	probe("/readyz", func(w http.ResponseWriter, q *http.Request) {
		switch {
		case s.fromThisMachine(q) || q.Header.Get("Authorization") != "":
			detailed.ServeHTTP(w, q)
		case s.cfg.Health.Ready() != nil:
			http.Error(w, "not ready", http.StatusServiceUnavailable)
		default:
			_, _ = io.WriteString(w, "ready\n")
		}
	})
	mux.Handle("GET /metrics", s.monitoringHandler(func(w http.ResponseWriter, q *http.Request) error {
		w.Header().Set("Content-Type", s.cfg.Health.MetricsType())
		return s.cfg.Health.Metrics(q.Context(), w)
	}))
}

// authenticateAPI returns the session handle for a request's bearer token.
func (s *Server) authenticateAPI(q *http.Request) (api.Visit, error) {
	scheme, token, _ := strings.Cut(q.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") || token == "" {
		return nil, fax.Errorf(fax.BadLogin, "API token required: send the header Authorization: Bearer TOKEN; see faxmesh token create")
	}
	return s.cfg.Desk.Request(q.Context(), fax.Login{Token: token, Client: clientName, Run: rand.Text(), Remote: remoteOf(q)})
}

func (s *Server) monitoringHandler(answer func(http.ResponseWriter, *http.Request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if !s.fromThisMachine(q) {
			who, err := s.authenticateAPI(q)
			if err == nil {
				_, err = who.Cluster(q.Context())
			}
			if err != nil {
				w.Header().Set("WWW-Authenticate", "Bearer")
				http.Error(w, localeOf(q, nil).ErrorText(err), http.StatusUnauthorized)
				return
			}
		}
		if err := answer(w, q); err != nil {
			s.cfg.Log.Warn("monitoring request failed", "path", q.URL.Path, "err", err)
			http.Error(w, localeOf(q, nil).ErrorText(err), http.StatusInternalServerError) // an empty response would look healthy
		}
	})
}
