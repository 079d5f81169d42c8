package compose

import "testing"

// One setting adds a replica, and the other restarts a stopped instance.
func TestEffectsOfSettings(t *testing.T) {
	for settings, c := range map[string]struct {
		text      string
		instances int
	}{
		"":         {"deploy.replicas: 2", 2},
		"scale: 3": {"scale: 4", 4},
	} {
		s := mustDecode(t, "services: {web: {image: shop, "+settings+"}}").Find("web")
		if more := s.With(s.Setting); s.Setting.Text != c.text || more.Instances != c.instances || !more.StaysDown {
			t.Errorf("%s: %q gives %+v", settings, s.Setting.Text, more)
		}
		if restarted := s.With(s.Restart); restarted.StaysDown || restarted.Instances != s.Instances {
			t.Errorf("%s: %q gives %+v", settings, s.Restart.Text, restarted)
		}
	}
}
