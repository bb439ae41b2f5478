package account

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Setting is a row of SettingTable.
type Setting struct {
	Name        string              // in the API
	Field       func(*Settings) any // returns a pointer to the value, whose type decides how it is parsed, validated and shown
	Description string              // Markdown, with links that are relative to router/docs/settings.md

	Max        int      // the largest number, or the most characters or keywords
	Choices    []string // the only texts allowed, instead of Max; the first is the default
	SingleLine bool     // the text must not contain control characters

	Default       int  // the value of an *int field that is nil
	ZeroIsNull    bool // responses show the zero value as null
	AffectsOutbox bool // a change may let waiting items be sent
}

// Setting.Field converts to the next three types for values that aren't stored as callers see them.

// ProxySetting is a URL whose password is masked in responses.
type ProxySetting string

// PhoneSetting is a phone number that is stored as digits.
type PhoneSetting string

// InvertedSetting is true by default, and is therefore stored as its inverse.
type InvertedSetting bool

// check validates the value that field points to.
func (s Setting) check(field any) error {
	switch v := field.(type) {
	case *string:
		return s.checkText(*v)
	case *int:
		return s.checkNumber(*v)
	case **int:
		if *v != nil {
			return s.checkNumber(**v)
		}
	case *ProxySetting:
		if _, err := ParseProxy(string(*v)); *v != "" {
			return err
		}
	case *SendingHours:
		return v.check()
	case *Keywords:
		return checkKeywords(s.Name, v.List())
	}
	return nil
}

func (s Setting) checkText(text string) error {
	switch {
	case text == "" || slices.Contains(s.Choices, text):
		return nil
	case s.Choices != nil:
		return fmt.Errorf("%w: %s must be one of %s", ErrInvalidSetting, s.Name, strings.Join(s.Choices, ", "))
	case utf8.RuneCountInString(text) > s.Max:
		return fmt.Errorf("%w: %s must be at most %d characters", ErrInvalidSetting, s.Name, s.Max)
	case s.SingleLine && strings.ContainsFunc(text, unicode.IsControl):
		return fmt.Errorf("%w: %s must not contain control characters", ErrInvalidSetting, s.Name)
	}
	return nil
}

func (s Setting) checkNumber(n int) error {
	switch {
	case n >= 0 && n <= s.Max:
		return nil
	case s.ZeroIsNull:
		return fmt.Errorf("%w: %s must be between 1 and %d, or null for no limit", ErrInvalidSetting, s.Name, s.Max)
	}
	return fmt.Errorf("%w: %s must be between 0 and %d", ErrInvalidSetting, s.Name, s.Max)
}
