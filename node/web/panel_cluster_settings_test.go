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

// clusterSettingsDesk returns a desk with an administrator's session and one changed setting.
func clusterSettingsDesk() *fakeDesk {
	d := &fakeDesk{rights: fax.MayAdminister}
	d.on.ClusterSettings = func(context.Context) ([]fax.ClusterSetting, error) {
		return agreed.List(agreed.Stored{{Name: "alarm-delay", Value: "90s", By: "aberg"}}), nil
	}
	d.on.FullName = func(_ context.Context, account string) (string, error) {
		return map[string]string{"aberg": "Anna Berg"}[account], nil
	}
	return d
}

func TestSettingsHaveLabelsAndUnits(t *testing.T) {
	for _, s := range agreed.List(nil) {
		if settingLabels[s.Name] == "" {
			t.Errorf("the setting %s has no label", s.Name)
		}
	}
	var saved string
	d := clusterSettingsDesk()
	d.on.SetClusterSetting = func(_ context.Context, name, value string) (err error) {
		_, saved, err = agreed.Check(name, value)
		return err
	}
	q := httptest.NewRequest(http.MethodPost, "/", nil)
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
	if err := settingsPanel.actions["set"].run(r); err != nil || saved != "2m" {
		t.Errorf("saved %q, %v", saved, err)
	}
}
