// Package flagtype parses the values of flags, and counts arguments.
package flagtype
