// Package prometheus reads the traffic of a system from a server with the HTTP API of Prometheus.
//
// A [Client] sends the requests (client.go), and divides long periods among them (query.go). [Client.Measure] finds
// the call graph (graph.go), reads the counts (counts.go) and the probes (probes.go), and gives them to package
// traffic. It also says what the data cannot show (limits.go).
//
// A Client contacts only the address that it was given. It uses no proxy, and follows no redirect.
//
// METHODS.md says which traffic counts as requests.
package prometheus

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/cmd/internal/words/failure"
)

const (
	maxResponseBytes = 128 << 20
	requestTimeout   = 3 * time.Minute // Prometheus gives up after 2 minutes by default
)

// A Client sends queries to one server, one at a time.
type Client struct {
	// Progress, if it is not nil, is told what is being read and what share of that is done.
	Progress func(what string, done float64)

	base     *url.URL
	header   http.Header
	secrets  []string // must not appear in any message
	http     *http.Client
	maxBytes int64
	body     bytes.Buffer // of the latest response
	warnings []string     // the distinct warnings of all responses

	narrowHelp     string // what to do if the server cannot answer the current query
	refusesPartial bool   // the server has rejected partialParameter
}

// partialParameter is set to false for Thanos, which otherwise leaves out the stores that do not answer. Most other servers
// ignore it, but Google's managed Prometheus rejects it by name (https://github.com/pyrra-dev/pyrra/issues/1063).
const partialParameter = "partial_response"

// headerLine matches "NAME: VALUE" with the characters that RFC 9110 allows.
var headerLine = regexp.MustCompile("^([-!#$%&'*+.^_`|~0-9A-Za-z]+):[ \t]*([^\\x00-\\x1f\\x7f]+)$")

// NewClient returns a client for the server at an address, which may have a path, a user name and a password.
func NewClient(address string) (*Client, error) {
	base, err := url.Parse(address)
	// A "/", "?" or "#" in a password ends the host early, so the request would go to another host.
	if err != nil || (base.Scheme != "http" && base.Scheme != "https") || base.Hostname() == "" ||
		strings.Contains(base.EscapedPath()+base.RawQuery+base.Fragment, "@") {
		return nil, failure.Invalid(
			"Write it like `http://localhost:9090`. In a password, write special characters like %2F.",
			"The address of the server is not a valid http or https URL.")
	}
	c := &Client{base: base, header: http.Header{}, maxBytes: maxResponseBytes, narrowHelp: selectHelp}
	c.http = &http.Client{
		Transport:     &http.Transport{IdleConnTimeout: time.Minute},
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	if user := base.User; user != nil {
		password, _ := user.Password()
		encoded := base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
		c.secrets = append(c.secrets, encoded, password, user.Username())
	}
	for _, values := range base.Query() {
		c.secrets = append(c.secrets, values...)
	}
	return c, nil
}

// AddHeader adds a line of the form "NAME: VALUE" to every request. The text origin names the line in errors, which
// never quote it.
func (c *Client) AddHeader(line, origin string) error {
	m := headerLine.FindStringSubmatch(strings.TrimSpace(line))
	if m == nil {
		return failure.Invalid("Write it like `Authorization: Bearer TOKEN`.",
			"%s does not have the form NAME: VALUE.", origin)
	}
	if c.base.User != nil && strings.EqualFold(m[1], "Authorization") {
		return failure.Invalid("Remove one of the two.", "%s conflicts with the user name in the URL.", origin)
	}
	c.header.Add(m[1], m[2])
	isSeparator := func(r rune) bool { return strings.ContainsRune(` ;,="`, r) }
	c.secrets = append(c.secrets, strings.FieldsFunc(m[2], isSeparator)...)
	return nil
}

// String returns the address of the server without credentials.
func (c *Client) String() string { return publicPart(c.base) }

// publicPart returns a URL without its user, query and fragment.
func publicPart(u *url.URL) string {
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
}

// quote prepares a text from the server for a message. A server may repeat the credentials that it was sent.
func (c *Client) quote(text string) string {
	const longest = 300 // characters
	const shortSecret = 4
	slices.SortFunc(c.secrets, func(a, b string) int { return len(b) - len(a) }) // one may contain another
	words := strings.Fields(text)
	for i := range words {
		if slices.Contains(c.secrets, strings.Trim(words[i], `"'.,:`)) {
			words[i] = "***"
		}
	}
	text = strings.Join(words, " ")
	for _, secret := range c.secrets {
		if len(secret) >= shortSecret { // a tenant such as "a" is a part of too many words
			text = strings.ReplaceAll(text, secret, "***")
		}
	}
	if runes := []rune(text); len(runes) > longest {
		text = string(runes[:longest]) + "…"
	}
	return strings.TrimSuffix(text, ".")
}

// An overload is an error that a query for a shorter period may avoid.
type overload struct{ error }

func (o overload) Unwrap() error { return o.error }

const (
	selectHelp  = "Read fewer services, for example with `--select \"cluster='prod'\"`."
	loginHelp   = "Pass a token or a tenant, as in `--header \"Authorization: Bearer TOKEN\"`."
	addressHelp = "Give the URL that comes before /api/v1. If it needs a login, pass a token with `--header`."
)

// request calls an endpoint below /api/v1, and decodes the field "data" of the response into data.
func (c *Client) request(ctx context.Context, method, endpoint string, form url.Values, data any) error {
	form.Set(partialParameter, "false")
	if c.refusesPartial {
		form.Del(partialParameter)
	}
	response, err := c.sendPatiently(ctx, method, endpoint, form)
	if err != nil {
		return c.connectionError(ctx, err)
	}
	status := response.StatusCode
	if status == http.StatusBadRequest && !c.refusesPartial && bytes.Contains(c.body.Bytes(), []byte(partialParameter)) {
		c.refusesPartial = true
		return c.request(ctx, method, endpoint, form, data)
	}
	if location, err := response.Location(); err == nil && status/100 == 3 {
		return failure.Invalid("If that is a login page, pass a token with `--header`. Otherwise use the new address.",
			"%s redirects to %s, but nines contacts only the URL that you give.", c, c.quote(publicPart(location)))
	}
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		if c.base.User != nil || c.header.Get("Authorization") != "" {
			return failure.Invalid("Check that they are valid, and whether the server also needs a tenant in `--header`.",
				"%s refused access with your credentials (HTTP %d).", c, status)
		}
		return failure.Invalid(loginHelp, "%s refused access (HTTP %d).", c, status)
	}
	if int64(c.body.Len()) > c.maxBytes {
		return overload{failure.NoResult(c.narrowHelp,
			"A response of %s is larger than the limit of %d MiB.", c, c.maxBytes>>20)}
	}
	return c.decode(status, c.body.Bytes(), data)
}

// sendPatiently is like send, but repeats the request a few times while the server is busy or its proxy cannot reach it.
func (c *Client) sendPatiently(ctx context.Context, method, endpoint string, form url.Values) (*http.Response, error) {
	const retries, longestWait = 3, 2 * time.Minute
	for try := 0; ; try++ {
		response, err := c.send(ctx, method, endpoint, form)
		if err != nil {
			return nil, err
		}
		mayPass := response.StatusCode == http.StatusTooManyRequests || response.StatusCode == http.StatusBadGateway
		wait := retryAfter(response.Header.Get("Retry-After"), time.Second<<try)
		if !mayPass || try == retries || wait > longestWait {
			return response, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(wait):
		}
	}
}

// retryAfter returns the wait that a Retry-After header asks for, in seconds or as a date (RFC 9110, section 10.2.3).
func retryAfter(header string, otherwise time.Duration) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return time.Until(date)
	}
	return otherwise
}

// send makes one request, and reads the response into c.body.
func (c *Client) send(ctx context.Context, method, endpoint string, form url.Values) (*http.Response, error) {
	target := c.base.JoinPath("api/v1", endpoint)
	body := form.Encode()
	if method == http.MethodGet {
		target.RawQuery = strings.TrimPrefix(target.RawQuery+"&"+body, "&")
		body = ""
	}
	request, err := http.NewRequestWithContext(ctx, method, target.String(), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = c.header.Clone()
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Host = c.header.Get("Host")
	response, err := c.http.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	c.body.Reset()
	_, err = c.body.ReadFrom(io.LimitReader(response.Body, c.maxBytes+1))
	return response, err
}

// connectionError explains why a request got no complete response.
func (c *Client) connectionError(ctx context.Context, err error) error {
	if withURL, is := errors.AsType[*url.Error](err); is {
		err = withURL.Err
	}
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return ctx.Err()
	case ctx.Err() != nil:
		return failure.NoResult("Raise --timeout, or read a shorter period with `--from DATE`.",
			"Timed out while reading from %s.", c)
	case errors.Is(err, context.DeadlineExceeded):
		return failure.NoResult("Check the address, and the load on the server.", "%s did not answer in time.", c)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return failure.NoResult("Run the command again.", "A response of %s was cut off.", c)
	case isUntrusted:
		return failure.Invalid("Add the certificate authority to your system. On Linux, you can set SSL_CERT_FILE.",
			"The certificate of %s is not trusted: %s.", c, c.quote(failure.WithoutPath(err).Error()))
	}
	return failure.Invalid("Check the address, and that the server is running. nines does not use a proxy.",
		"Cannot read from %s: %s.", c, c.quote(failure.WithoutPath(err).Error()))
}

// infoPrefix begins a remark on a query that has a complete result. Thanos and Prometheus 2 list these among the warnings.
const infoPrefix = "PromQL info:"

// decode stores the data of a response, and remembers its warnings.
func (c *Client) decode(status int, body []byte, data any) error {
	response := struct {
		Status, Error string
		ErrorType     string
		Warnings      []string
		IsPartial     bool // from a cluster of VictoriaMetrics
		Data          any
	}{Data: data}
	unmarshal := json.Unmarshal
	if m, isMatrix := data.(*matrix); isMatrix {
		unmarshal = m.unmarshalIn
	}
	err := unmarshal(body, &response)
	reason := http.StatusText(status)
	text := bytes.TrimSpace(body)
	isPage := bytes.HasPrefix(text, []byte("<"))
	hasPlainReason := status != http.StatusOK && err != nil && len(text) > 0 && !isPage
	if response.Error != "" {
		reason = c.quote(response.Error)
	} else if hasPlainReason {
		reason = c.quote(string(text))
	}
	switch {
	case status == http.StatusRequestEntityTooLarge:
		return overload{failure.NoResult(c.narrowHelp,
			"A query or its result exceeds a size limit of %s or of its proxy (HTTP %d): %s.", c, status, reason)}
	case status == http.StatusServiceUnavailable && response.ErrorType != "timeout":
		// The server is probably down, but some proxies also give this answer to a slow query.
		return overload{failure.NoResult("Try again later.", "%s is unavailable (HTTP %d): %s.", c, status, reason)}
	case status == http.StatusUnprocessableEntity || status == http.StatusServiceUnavailable ||
		status == http.StatusGatewayTimeout:
		return overload{failure.NoResult(c.narrowHelp, "%s could not answer a query (HTTP %d): %s.", c, status, reason)}
	case status >= http.StatusInternalServerError || status == http.StatusTooManyRequests:
		return failure.NoResult("Try again later.", "%s could not answer a query (HTTP %d): %s.", c, status, reason)
	case response.Status == "error":
		return failure.Invalid("Check the PromQL in your flags.", "%s rejected a query: %s.", c, reason)
	case status == http.StatusBadRequest && hasPlainReason:
		return failure.Invalid("Check the address, the period and the PromQL in your flags.",
			"%s rejected a query: %s.", c, reason)
	case status != http.StatusOK:
		return failure.Invalid(addressHelp, "%s does not answer like Prometheus (HTTP %d).", c, status)
	case isPage:
		return failure.Invalid(addressHelp, "%s sent a web page instead of JSON. It may be a login page.", c)
	case err != nil || response.Status != "success":
		return failure.Invalid(addressHelp, "%s sent a response that is not a complete result of Prometheus.", c)
	}
	if response.IsPartial {
		response.Warnings = append(response.Warnings, "some storage nodes did not answer (isPartial)")
	}
	const maxWarnings = 10
	for _, warning := range response.Warnings {
		if strings.HasPrefix(warning, infoPrefix) {
			continue
		}
		if text := c.quote(warning); len(c.warnings) < maxWarnings && !slices.Contains(c.warnings, text) {
			c.warnings = append(c.warnings, text)
		}
	}
	return nil
}
