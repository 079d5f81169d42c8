package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"nines/model/modeltest"
)

// bucketRoot writes a root module in which a task has a permission for a bucket. If direct is set, the task also gets
// the name of the bucket.
func bucketRoot(t *testing.T, direct bool) string {
	setting := `"none"`
	if direct {
		setting = "aws_s3_bucket.exports.id"
	}
	text := `-- main.tf --
resource "aws_s3_bucket" "exports" {}
resource "aws_iam_role" "shop" {}
resource "aws_iam_role_policy" "exports" {
  role   = aws_iam_role.shop.id
  policy = jsonencode({ Statement = [{ Action = "s3:PutObject", Resource = aws_s3_bucket.exports.arn }] })
}
resource "aws_ecs_task_definition" "shop" {
  task_role_arn         = aws_iam_role.shop.arn
  container_definitions = jsonencode([{ image = "shop", environment = [{ name = "BUCKET", value = SETTING }] }])
}
resource "aws_ecs_service" "shop" {
  task_definition = aws_ecs_task_definition.shop.arn
  desired_count   = 1
}
`
	return writeArchive(t, txtar.Parse([]byte(text)), strings.NewReplacer("SETTING", setting))
}

// TestEvidence checks the shares of the downtime that eval attributes to SLAs and to unconfirmed calls.
func TestEvidence(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	// The minutes of downtime per year, to first order: S3 without its region, and then the region, the zone, the
	// three failure modes of the task, and its bad deploys.
	const year = 365.25 * 24 * 60
	const bucket = 1e-4*year - 180.0/5
	const guessed = 180.0/5 + 120.0/3 + 1.5*365.25/60 + 31.5 + (2+1.5)*365.25/130 + 365.25/7*0.05*30*0.25
	share := 100 * bucket / (bucket + guessed)
	for direct, want := range map[bool][]string{
		true:  {fmt.Sprintf("rests %.0f %% on SLAs and %.0f %% on guesses.", share, 100-share), "Measure `aws-s3-uptime` first"},
		false: {fmt.Sprintf("rests %.0f %% on guesses and %.0f %% on unconfirmed calls.", 100-share, share)},
	} {
		_, text, _ := run("import", "terraform", bucketRoot(t, direct))
		if !strings.Contains(text, "= 99.9968% (99.9% to 99.9999%)") {
			t.Errorf("S3 does not range from its SLA to beyond its design target:\n%s", text)
		}
		_, stdout, stderr := run("eval", reportModel(t, text))
		output := strings.Join(strings.Fields(stdout+stderr), " ")
		for _, phrase := range want {
			if !strings.Contains(output, phrase) {
				t.Errorf("the output lacks %q:\n%s", phrase, stdout+stderr)
			}
		}
	}
}

// The input to measure first is a param only if its range matters.
func TestMeasureFirst(t *testing.T) {
	for replicas, want := range map[int]string{1: "Measure `swap` first", 4: "Measure the failures of `site` first"} {
		_, stdout, _ := run("eval", reportModel(t, fmt.Sprintf(`param swap = 1h (20m to 3h) # [guess]
domain site { fails every 3y repair 2h } # [guess]
component host in site { fails every 90d repair swap }
service shop { runs host x %d }
`, replicas)))
		if !strings.Contains(stdout, want) {
			t.Errorf("the output lacks %q:\n%s", want, stdout)
		}
	}
}

// TestUpdateOfBareSLA updates a model in which an earlier release wrote the SLA of S3 as its availability.
func TestUpdateOfBareSLA(t *testing.T) {
	root := bucketRoot(t, true /* direct */)
	old := read(t, "testdata/advice/bare-sla.nines")
	cases := []struct{ from, to, want string }{
		{want: "{ availability aws-s3-uptime repair 1h }"},
		{from: "99.9% repair", to: "99.97% repair", want: "{ availability 99.97% repair 1h }"},
		{from: "its SLA [source: nines known aws.s3]", to: "as agreed", want: "{ availability 99.9% repair 1h } # as agreed"},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		file := filepath.Join(t.TempDir(), "shop.nines")
		if err := os.WriteFile(file, []byte(strings.Replace(old, c.from, c.to, 1)), 0o666); err != nil {
			t.Fatal(err)
		}
		if code, _, stderr := run("import", "terraform", root, "--update", file); code != 0 {
			t.Fatal(stderr)
		}
		updated := strings.Join(strings.Fields(read(t, file)), " ")
		hasParam := strings.Contains(updated, "param aws-s3-uptime")
		isReplaced := strings.Contains(updated, "Before the update")
		if !strings.Contains(updated, c.want) || hasParam != (c.from == "") || isReplaced {
			t.Errorf("%+v: got\n%s", c, read(t, file))
		}
		if _, stdout, _ := run("import", "terraform", root, "--update", file); stdout != "No changes to apply.\n" {
			t.Errorf("%+v: the second update says %s", c, stdout)
		}
	}
}
