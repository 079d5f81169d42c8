package topology

import (
	"cmp"
	"net"
	"slices"
	"strings"
)

// This file decides for all importers which dependencies are optional although the files do not say so.

// mailRelay is the software that sends the mail of other services.
var mailRelay = Software{Optional: true, Mail: true}

// amazonSES is the title of a managed mail relay.
const amazonSES = "Amazon SES"

// mailDomains are the domains and hosts of providers that only send mail.
var mailDomains = strings.Fields(`
	mailgun.net mailgun.org mailjet.com mandrillapp.com postmarkapp.com resend.com sendgrid.com sendgrid.net
	sparkpostmail.com smtp.azurecomm.net smtp.gmail.com smtp-relay.gmail.com smtp.office365.com smtp-relay.brevo.com`)

// isMailHost reports whether an address, which may have a port, belongs to one of the mailDomains.
func isMailHost(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	host = "." + cmp.Or(host, address)
	return slices.ContainsFunc(mailDomains, func(domain string) bool { return strings.HasSuffix(host, "."+domain) })
}

// software returns what s runs, judged by its host, its image or else its name. A name does not make a known product
// optional, such as a database that is named after the feature flags that it holds.
func (s *Service) software() Software {
	if s.Title == amazonSES || isMailHost(cmp.Or(s.Host, s.Name)) {
		return mailRelay
	}
	software := cmp.Or(s.Software, SoftwareOf(s.Name, ""))
	if software.Optional && s.Title != software.Title {
		return Software{Title: s.Title}
	}
	return software
}

// AsService returns what WorksWithout and MaySendMail need to know about p.
func (p *Part) AsService() *Service {
	return &Service{Name: p.Name, Title: p.Title, Software: Software{Store: p.Kind == Store, Proxy: p.Kind == Router}}
}

// WorksWithout reports whether s usually serves its requests while callee is down. A proxy does not work without a mail
// relay, because the requests that it forwards are the mail.
func (s *Service) WorksWithout(callee *Service) bool {
	software := callee.software()
	return software.Optional && !(software.Mail && s.software().Proxy)
}

// MarkOptionalCalls makes the calls optional that their callers work without. It leaves measured calls alone.
func (t *Topology) MarkOptionalCalls() {
	if t.Monitored {
		return
	}
	services := map[string]*Service{}
	for i := range t.Services {
		services[t.Services[i].Name] = &t.Services[i]
	}
	for _, s := range services {
		for i := range s.Calls {
			if c := &s.Calls[i]; !c.Optional {
				c.Optional = c.Hits == 0 && s.WorksWithout(cmp.Or(services[c.To], &Service{Name: c.To}))
				c.DefiesName = c.Optional != SoftwareOf(c.To, "").Optional
			}
		}
	}
}

// mailWord matches a word of a name that suggests mail, as in "email-service", "mailer" or "smtpserver".
var mailWord = lazyRegexp(`^(e?mail(er|ing|s)?|sendmail|smtp)(relay|sender|server|service|svc)?$`)

// MaySendMail reports whether s is a mail relay, or has a name that suggests one.
func (s *Service) MaySendMail() bool {
	isUnknown := s.Title == "" && !s.IsStore()
	return s.software().Mail || isUnknown && slices.ContainsFunc(Words(s.Name), mailWord().MatchString)
}
