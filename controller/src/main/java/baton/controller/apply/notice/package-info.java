/**
 * Turns state changes into notifications: mail, messages to waiting clients, triggers and site
 * scripts.
 */
package baton.controller.apply.notice;
