package httpout

import "testing"

func TestOnThisMachine(t *testing.T) {
	for address, stays := range map[string]bool{"127.0.0.1:80": true, "[::1]:80": true, "[::ffff:127.0.0.1]:80": true, "10.0.0.1:80": false, "[fe80::1]:80": false, "x": false} {
		if err := onThisMachine(address); (err == nil) != stays {
			t.Errorf("%s: %v", address, err)
		}
	}
}
