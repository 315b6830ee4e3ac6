package baton.controller.conf.text;

import baton.protocol.conf.ConfLine;

/**
 * One key as a file sets it.
 *
 * @param name the key as Slurm writes it, or as the file does where Slurm does not know it
 * @param value as in the file, without quotes
 * @param line where
 */
public record ConfAssignment(String name, String value, ConfLine line) {}
