package settings

import "testing"

func TestCommentAfterValue(t *testing.T) {
	for value, want := range map[string]int{"Court ; second floor": 1, "Court\t;x": 1, "Court # old": 1, "Ward #3": 0, "Smith; Jones": 0} {
		v, warnings, err := ServerSchema.Resolve(parse(t, "[HEADER]\nNAME="+value+"\n").Layer())
		if err != nil || len(warnings) != want || v.Text("HEADER", "NAME") != value {
			t.Errorf("%q: %v, %v; want %d warnings", value, warnings, err, want)
		}
	}
}

func TestTrailingSpaceAndLegacyComment(t *testing.T) {
	const text = "; f\xfcr K\xf6ln\r\n[A] \r\nKEY=1 \t\r\n"
	f := parse(t, text)
	if e, _ := f.Get("A", "KEY"); e.Value != "1" || string(f.Bytes()) != text {
		t.Errorf("%+v, written as %q", e, f.Bytes())
	}
}

func TestRepeatedSettingIsReportedOnce(t *testing.T) {
	layer := Layer{}.Flag("SYSTEM", "LOWTCPDYNAMICPORT", "900", "low")
	_, _, once := ClientSchema.Resolve(layer)
	if _, _, twice := ClientSchema.Resolve(layer, layer); once == nil || twice.Error() != once.Error() {
		t.Errorf("got %v, want %v", twice, once)
	}
}
