package history

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// numeral matches a number as people write it, with what groups its digits: 2400.5, 2,400.5,
// 2.400,5, 2 400,5, 2'400, 2.4E+03.
const numeral = `\d{1,3}(?:[ '’]\d{3})+(?:[.,]\d+)?|\d+(?:[.,]\d+)*(?:[eE][+-]?\d{1,2})?`

var numerals = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(numeral) })

// mark says what divides the whole of a number from its parts: the last of two signs, one that is not
// followed by three digits, or the other one if a sign is there twice; 0 if there is none. Of 2,400 nobody knows.
func mark(number string) (sign byte, unclear bool) {
	last := strings.LastIndexAny(number, ".,")
	if last < 0 {
		return 0, false
	}
	sign = number[last]
	whole, other := strings.TrimLeft(number[:last], "0"), byte('.'+','-sign)
	switch {
	case strings.IndexByte(number, sign) < last:
		return other, false
	case strings.IndexByte(number, other) >= 0 || strings.ContainsAny(number, " '’eE") || len(number)-last != 4 || whole == "" || len(whole) > 3:
		return sign, false
	}
	return sign, true
}

// value is a number, of which a sign divides the whole from the parts.
func value(number string, sign byte) float64 {
	if own, unclear := mark(number); !unclear && own != 0 {
		sign = own
	}
	plain := strings.Map(func(c rune) rune {
		switch {
		case c == rune(sign):
			return '.'
		case !strings.ContainsRune("0123456789eE+-", c):
			return -1
		}
		return c
	}, number)
	x, _ := strconv.ParseFloat(plain, 64)
	return x
}

var (
	clocked = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(?:(\d{1,5}) *(?:[a-z]+,?)? +)?(\d{1,6}):(\d{2}):(\d{2})(?:[.,]\d+)?$`)
	})
	counted = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(` + numeral + `)\s*(\pL+)\.?[\s,]*(?:(?:and|und|et)\s+)?`)
	})
	period = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^P(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)(?:[.,]\d+)?S)?)?$`)
	}) // ISO 8601
	inUnits = func() map[string]time.Duration {
		units := map[string]time.Duration{}
		for unit, names := range map[time.Duration]string{
			time.Second:        "s sec secs second seconds sek sekunde sekunden seconde secondes",
			time.Minute:        "m min mins minute minutes minuten",
			time.Hour:          "h hr hrs hour hours std stunde stunden heure heures",
			24 * time.Hour:     "d day days tag tage tagen j jour jours",
			7 * 24 * time.Hour: "w week weeks woche wochen semaine semaines",
		} {
			for name := range strings.FieldsSeq(names) {
				units[name] = unit
			}
		}
		return units
	}()
	longest = 100 * 365 * 24 * time.Hour
)

// length reads a duration: 1h30m, 90 min, 1:30:00, 2 days 1:30:00, PT1H30M. A sign divides the whole of
// its numbers from the parts.
func length(text string, sign byte) (time.Duration, error) {
	rest := strings.ToLower(strings.TrimSpace(text))
	if m := clocked().FindStringSubmatch(rest); m != nil {
		rest = m[2] + "h" + m[3] + "m" + m[4] + "s"
		if m[1] != "" {
			rest = m[1] + "d" + rest
		}
	} else if m := period().FindStringSubmatch(strings.ToUpper(rest)); m != nil && len(rest) > 1 {
		rest = ""
		for i, unit := range []string{"w", "d", "h", "m", "s"} {
			if m[i+1] != "" {
				rest += m[i+1] + unit
			}
		}
	}
	wrong := fmt.Errorf("`%s` is not a duration with a unit", text)
	if rest == "" {
		return 0, wrong
	}
	sum := time.Duration(0)
	for rest != "" {
		m := counted().FindStringSubmatch(rest)
		if m == nil || inUnits[m[2]] == 0 {
			return 0, wrong
		}
		x := value(m[1], sign) * float64(inUnits[m[2]])
		if x > float64(longest-sum) {
			return 0, fmt.Errorf("`%s` is longer than 100 years", text)
		}
		sum += time.Duration(x)
		rest = rest[len(m[0]):]
	}
	return sum, nil
}
