package objectstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
)

// A ruleError is a setting of the bucket that endangers documents, with its remedy.
type ruleError string

func (e ruleError) Error() string { return string(e) }

const errLocked ruleError = "object lock would keep deleted faxes; remove the bucket's default retention, or move to a bucket without object lock"

func expires(rule string) error {
	return ruleError(fmt.Sprintf("the lifecycle rule %q deletes objects; remove it, or limit it to other folders", rule))
}

// Unsafe reports whether err describes a bucket that works but endangers documents.
func Unsafe(err error) bool { return errors.As(err, new(ruleError)) || errors.Is(err, ErrCold) }

// cold reports whether the objects of a storage class must be restored before they can be read.
func cold(class string) bool { return class == "GLACIER" || class == "DEEP_ARCHIVE" }

// outage tells a failure of the store from its refusal of a request.
func outage(err error) bool {
	status := minio.ToErrorResponse(err).StatusCode
	return status >= 500 && status != http.StatusNotImplemented || status == http.StatusTooManyRequests || errors.As(err, new(net.Error))
}

// absent reports whether the store lacks the requested object, setting or feature.
func absent(err error) bool {
	status := minio.ToErrorResponse(err).StatusCode
	return status == http.StatusNotFound || status == http.StatusNotImplemented
}

// Versioned is exported for programs of release 0.5, which can reach it by a type assertion.
func (b s3Bucket) Versioned(ctx context.Context) (bool, error) {
	versioning, err := b.client.GetBucketVersioning(ctx, b.name)
	return versioning.Enabled(), err
}

func (b s3Bucket) Inspect(ctx context.Context, name string) (warnings []string, hazard error) {
	answered := func(action string, err error, required bool) bool {
		if err != nil && !absent(err) {
			if unknown := fmt.Errorf("cannot check the bucket with %s: %w", action, err); required || outage(err) {
				hazard = cmp.Or(hazard, unknown)
			} else {
				warnings = append(warnings, unknown.Error())
			}
		}
		return err == nil
	}
	// An object's headers reveal rules that the access key may not read.
	object, err := b.client.StatObject(ctx, b.name, name, minio.StatObjectOptions{})
	if answered("s3:GetObject", err, false) && !object.Expiration.IsZero() {
		hazard = expires(object.ExpirationRuleID)
	}
	if hazard != nil {
		return nil, hazard
	}
	_, err = b.Versioned(ctx)
	if err != nil && !absent(err) {
		versioned, unsure := b.markersVersioned(ctx, name)
		answered("s3:GetBucketVersioning", err, versioned || unsure != nil || hasVersion(object))
	}
	if rules, err := b.lifecycleRules(ctx); answered("s3:GetLifecycleConfiguration", err, false) {
		for _, rule := range rules {
			hazard = cmp.Or(hazard, hazardOf(rule, name[:strings.Index(name, "/")+1]))
		}
	}
	lock, mode, _, _, err := b.client.GetObjectLockConfig(ctx, b.name)
	lockedNow := strings.HasPrefix(name, testFolder+"/") && object.Metadata.Get("X-Amz-Object-Lock-Mode") != "" // a marker's lock outlasts the rule
	if answered("s3:GetBucketObjectLockConfiguration", err, false) && mode != nil || lockedNow {
		hazard = cmp.Or[error](hazard, errLocked)
	} else if lock == "Enabled" {
		warnings = append(warnings, "the bucket supports object lock; lock none of this cluster's objects, or deleted faxes stay")
	}
	return warnings, hazard
}

// hazardOf judges a lifecycle rule for the current objects of a folder, which have no tags.
func hazardOf(r lifecycleRule, folder string) error {
	switch prefix := cmp.Or(r.Prefix, r.RuleFilter.Prefix, r.RuleFilter.And.Prefix); {
	case r.Status != "Enabled", !r.RuleFilter.Tag.IsEmpty(), len(r.RuleFilter.And.Tags) > 0:
	case !strings.HasPrefix(folder, prefix) && !strings.HasPrefix(prefix, folder):
	case !r.Expiration.IsDaysNull(), !r.Expiration.IsDateNull(), !r.AllVersionsExpiration.IsNull():
		return expires(r.ID)
	case slices.ContainsFunc(r.classes, cold):
		return ruleError(fmt.Sprintf("the lifecycle rule %q moves objects to cold storage; remove it, or choose a class with instant access", r.ID))
	}
	return nil
}
