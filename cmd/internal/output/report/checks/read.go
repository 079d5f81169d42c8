package checks

import (
	"errors"

	"nines/cmd/internal/output/report"
)

// Validate returns an error if the requirements of a check that was read from JSON are missing or invalid. It also
// restores the seed and sets the current format version.
func (c *Check) Validate() error {
	if c.Requirements == nil {
		return errors.New("it has no requirements")
	}
	c.FormatVersion = report.FormatVersion
	c.SeparateObjectives()
	if err := c.RestoreSeed(); err != nil {
		return err
	}
	return report.ValidateAll(c.Requirements, (*report.Requirement).Validate)
}

// Validate validates the check of each model, and returns the first error.
func (c *Checks) Validate() error { return report.ValidateAll(c.Reports, (*Check).Validate) }

// Upgrade converts the report and the requirements of one model's check from version 1 in place.
func (c *Check) Upgrade() {
	c.Report.Upgrade()
	for i := range c.Requirements {
		c.Requirements[i].Upgrade()
	}
}

// Upgrade converts the checks of all models from version 1.
func (c *Checks) Upgrade() {
	for i := range c.Reports {
		c.Reports[i].Upgrade()
	}
}
