package edit_test

import (
	"testing"

	"nines/model"
)

func TestCopyEach(t *testing.T) {
	const (
		standby = "«|standby db-pair { db x 2 hot switch 30s }\n»"
		active  = "«|let db-pair = any of db x 2\n»"
		db      = "component db" + body
		all     = "system s = all of db«|-pair» x 3"
	)
	for _, test := range []struct{ takeover, text, at string }{
		{"30s", standby + db + all, "all of"},
		{"", active + db + all, "all of"},
		{"30s", active + "component db { availability 99% }\n" + all, "all of"},
		{"", "«|pool db-pair { db x 2 }\n»" + db + "service s { runs all of db«|-pair» x 3 }", "all of"},
		{"30s", standby + db + "service s { runs all of db«|-pair» x 3 }", "all of"},
		{"30s", zones + standby + "component db in az[1]" + body + all + "«| in az[1]»", "all of"},
		{"30s", zones + standby + db + all + " in az", "all of"},
		{"30s", db + "system s = 2 of db x 3", "2 of"},
		{"30s", db + "service s { needs db x 3 }", "db x"},
		{"30s", "external db { availability 99% }\nsystem s = all of db x 3", "all of"},
	} {
		checkChange(t, model.CopyEach, test.takeover, test.text, test.at)
	}
}
