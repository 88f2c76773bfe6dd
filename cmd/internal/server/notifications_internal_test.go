package server

import "testing"

func TestNotificationsTreatPrivateOrSelfSignedURLAsInternal(t *testing.T) {
	own, acme := &HTTPSListener{root: []byte("root")}, &HTTPSListener{}
	for _, c := range []struct {
		settings Settings
		want     bool
	}{
		{Settings{}, true},
		{Settings{PublicURL: "https://192.0.2.2:8443", https: own}, true},
		{Settings{PublicURL: "https://ward.example", https: own}, true},
		{Settings{PublicURL: "https://10.0.0.5"}, true},
		{Settings{PublicURL: "http://localhost:8080"}, true},
		{Settings{PublicURL: "https://motcua.local"}, true},
		{Settings{PublicURL: "https://ward.example", https: acme}, false},
		{Settings{PublicURL: "https://province.example/motcua/"}, false},
		{Settings{Demo: true}, false},
	} {
		if n, _ := c.settings.Notifications(c.settings.PublicURL); n.IsInternal != c.want {
			t.Errorf("%q is internal: %t, want %t", c.settings.PublicURL, n.IsInternal, c.want)
		}
	}
}
