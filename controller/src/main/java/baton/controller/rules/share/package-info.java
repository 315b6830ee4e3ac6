/** Fair share: what associations have used, and what that makes of their jobs' priorities. */
package baton.controller.rules.share;
