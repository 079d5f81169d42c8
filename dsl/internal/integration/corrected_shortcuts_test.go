package integration

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestDirectUserOfPoolMember checks that a pool's `rise` delays only that pool.
func TestDirectUserOfPoolMember(t *testing.T) {
	const (
		pool = `component db[2] { fails every 10d repair fixed(10m) }
			pool readers { db health check every 30s fall 2 rise 5 retry 1 }
			`
		direct = "service order { needs db[1] }\n"
		cycle  = 10*86400 + 600.0
	)
	checkUnavailability(t, pool+"service s { needs db[1] }", 600/cycle, 2e-4)
	checkUnavailability(t, pool+"service s { needs db[1], readers }", 600/cycle, 2e-3)
	out := (600 + 135) / (cycle + 135) // It returns 4.5 intervals after its repair.
	checkUnavailability(t, pool+direct+"service s { needs readers }", out*out, 1e-3)
}

// TestTrialsWhileWaiting checks that a pool loses one request for each ejection time of a member that is down.
func TestTrialsWhileWaiting(t *testing.T) {
	const (
		web   = "service web { demand 2 rps  runs vm x 4 eject for 10s %s }\n"
		trial = 1.0 / (10 * 2) // of all requests
	)
	// With one repairer, the probability of k members being down is proportional to 4!/(4-k)! * load^k.
	const load = 0.02
	weights := []float64{1, 4 * load, 12 * load * load, 24 * load * load * load, 24 * load * load * load * load}
	expected := func(lost func(down float64) float64) float64 {
		sum, total := weights[4], weights[4]
		for down, weight := range weights[:4] {
			sum += weight * lost(float64(down))
			total += weight
		}
		return sum / total
	}
	const crewed = "component vm { fails every 50d repair 1d }\ncrew ops x 1 { repairs web.vm }\n"
	once := func(down float64) float64 { return down * trial }
	twice := func(down float64) float64 { return once(down) * once(down) }
	checkUnavailability(t, crewed+fmt.Sprintf(web, "")+"service s { needs web }", expected(once), 1e-3)
	checkUnavailability(t, crewed+fmt.Sprintf(web, "")+"service s { calls web retry 1 }", expected(twice), 1e-2)
	checkUnavailability(t, crewed+fmt.Sprintf(web, "retry 1")+"service s { needs web }", expected(func(float64) float64 { return 0 }), 1e-2)
}

// TestRiseBetweenServices has a shared database, whose outages cost a further 135 s if both members are removed. The
// later of the two checks takes 80 s on average.
func TestRiseBetweenServices(t *testing.T) {
	const text = `external db { fails every 1d repair 4m }
		service a { needs db %s }
		service b { needs db }
		service s { runs 1 of (a, b) health check every 30s fall 3 rise 5 }`
	plain := (240 + math.Exp(-80.0/240)*135) / (86400 + 240)
	for t, c := range modeltest.Rows(t, 1, []struct {
		clause string
		want   float64
	}{
		{want: plain},
		{clause: "errors 0.001%", want: plain + 0.5e-5},
	}) {
		got := simulateRoutes(t, fmt.Sprintf(text, c.clause), model.Unavailability)
		if got.Low > c.want || got.High < c.want {
			t.Errorf("the unavailability is %s, want %g", modeltest.Text(got), c.want)
		}
	}
}

// TestRoutesWithTimes compares failovers between active members with formulas, which are right to 0.4%.
func TestRoutesWithTimes(t *testing.T) {
	const faulty = "service b { errors 10% }\n"
	for t, c := range modeltest.Rows(t, 2, []struct {
		text string
		want float64
	}{
		{ // b gets all requests for 58.5 minutes of each fault, and for 119.5 minutes after it. a is usually still up then.
			text: faulty + `service a { fails every 100h repair fixed(1h) }
				service s { runs 1 of (a, b) health check every 1m fall 2 rise 120 }`,
			want: 0.05 + (0.5*1.5+0.05*178)/6060,
		},
		{ // The same times apply if a only falls below its threshold, and so still answers half of its requests.
			text: faulty + `component db { fails every 100h repair fixed(1h) }
				service a { needs db else 50%  up at 90% }
				service s { runs 1 of (a, b) health check every 1m fall 2 rise 120 }`,
			want: 0.05 + (0.25*1.5+0.05*178)/6060,
		},
		{ // a fails half of its requests for 1.5 minutes. b then gets them for 58.5 minutes, and for 9.5 after the repair.
			text: faulty + `component db { fails every 10h repair fixed(1h) }
				service a { needs db else 50%  up at 90% }
				service s { runs 1 of (a, b) health check every 1m fall 2 rise 10 }`,
			want: 0.05 + (0.25*1.5+0.05*68)/660,
		},
		{ // This is the mean of 1 - min(u / (u + l), 100 u / 210), for u pods that are up and l that have not failed over.
			text: `component pod { availability 90% repair 1h  capacity 100 rps }
				service s { demand 210 rps  runs pod x 3 detect 1h }`,
			want: 0.07214,
		},
	}) {
		if got := simulateRoutes(t, c.text, model.Unavailability); got.Low > 1.004*c.want || got.High < 0.996*c.want {
			t.Errorf("%s\nthe unavailability is %s, want %g", c.text, modeltest.Text(got), c.want)
		}
	}
}

// TestSharesAfterFailover counts the outages below a threshold that one member can cross only while another is out.
func TestSharesAfterFailover(t *testing.T) {
	const (
		vm  = "component vm { fails every 10d repair fixed(2h) }\n"
		out = (120.0 - 1) / (10*1440 + 120) // the share of time in which a member has failed over
	)
	for t, c := range modeltest.Rows(t, 1, []struct {
		size float64
		upAt string
	}{{size: 3, upAt: "60%"}, {size: 12, upAt: "91.5%"}}) {
		text := fmt.Sprintf("%sservice s { runs vm x %g detect 1m  up at %s }", vm, c.size, c.upAt)
		failures := c.size * 1440 * 365 / (10*1440 + 120)
		want := failures * (1 - math.Pow(1-out, c.size-1))
		if got := simulateRoutes(t, text, model.Outages); got.Low > 1.02*want || got.High < want {
			t.Errorf("%s\ngot %s outages, want %g", text, modeltest.Text(got), want)
		}
	}
}

// TestPercentageInNamedPool checks that a named pool of three members with 40% loses 20% while one is down.
func TestPercentageInNamedPool(t *testing.T) {
	const (
		pool = "component pod { fails every 99h repair 1h  capacity 40% }\npool p { pod x 3 }\n"
		q    = 0.01
		want = 3*q*(1-q)*(1-q)*0.2 + 3*q*q*(1-q)*0.6 + q*q*q
	)
	checkUnavailability(t, pool+"service s { needs p }", want, 1e-9)
	checkUnavailability(t, pool+"service s { runs p retry 1 }", want, 1e-9)
}
