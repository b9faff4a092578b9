package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// clusterSettingsDesk lists the default settings, and checks those that are saved.
type clusterSettingsDesk struct {
	*bookDesk
	saved string
}

func (*clusterSettingsDesk) ClusterSettings(context.Context) ([]fax.ClusterSetting, error) {
	return agreed.List(agreed.Stored{{Name: "alarm-delay", Value: "90s", By: "aberg"}}), nil
}

func (d *clusterSettingsDesk) SetClusterSetting(_ context.Context, name, value string) (err error) {
	_, d.saved, err = agreed.Check(name, value)
	return err
}

func (*clusterSettingsDesk) Session() fax.Session { return fax.Session{Rights: fax.MayAdminister} }

func (*clusterSettingsDesk) FullName(_ context.Context, account string) (string, error) {
	return map[string]string{"aberg": "Anna Berg"}[account], nil
}

func TestSettingsHaveLabelsAndUnits(t *testing.T) {
	for _, s := range agreed.List(nil) {
		if settingLabels[s.Name] == "" {
			t.Errorf("the setting %s has no label", s.Name)
		}
	}
	q, d := httptest.NewRequest(http.MethodPost, "/", nil), &clusterSettingsDesk{}
	q.PostForm = url.Values{"name": {"alarm-delay"}, "value": {"2"}, "unit": {"m"}}
	r := &panelRequest{request: &request{Request: q, visit: &visit{fullVisit: d}, Locale: catalog().Locale(locale.Match("en"), time.Time{})}}
	sections, err := r.settingSections()
	if err != nil {
		t.Fatal(err)
	}
	alarms := sections[slices.IndexFunc(sections, func(s section) bool { return s.Title == "Alarms" })]
	row, inputs := alarms.Rows[0], alarms.Form.Inputs
	if row.Cells[0] != "Delay of alarms" || row.Cells[1] != "90 seconds" || row.Cells[2] != "Anna Berg (aberg)" || row.Edit.Encode() != "name=alarm-delay&unit=s&value=90" || len(inputs) != 3 {
		t.Errorf("the row is %+v, with the inputs %+v", row, inputs)
	}
	if err := settingsPanel.actions["set"].run(r); err != nil || d.saved != "2m" {
		t.Errorf("saved %q, %v", d.saved, err)
	}
}
