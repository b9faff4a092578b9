package diskspace

import "testing"

func TestSpare(t *testing.T) {
	for name, c := range map[string]struct {
		quota, used, free, cached, want int64
	}{
		"ample":                 {0, 0, 5000, 0, 500},
		"little free space":     {0, 0, 150, 100, 200},
		"the cache must shrink": {0, 0, 20, 100, 70},
		"full":                  {0, 0, 5, 0, 0},
		"near the quota":        {1000, 700, 5000, 300, 100},
	} {
		l, u := Limits{Quota: c.quota, MinFree: 10}, Usage{Used: c.used, Free: c.free, Total: 10_000}
		if got := l.Spare(u, c.cached, 500); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestCanSpare(t *testing.T) {
	s := Space{cfg: Config{
		Limits: Limits{Quota: 1, MinFree: 10},
		Used:   func() int64 { return 1 },
		free:   func(string) (uint64, uint64, error) { return 100, 10_000, nil },
	}}
	for size, want := range map[int64]bool{80: true, 81: false} {
		if got := s.CanSpare(size); got != want {
			t.Errorf("CanSpare(%d) = %v", size, got)
		}
	}
}
