/**
 * The leader's connection to slurmdbd: sends queued records and loads associations, users and QOS.
 */
package baton.controller.dispatch.dbd;
