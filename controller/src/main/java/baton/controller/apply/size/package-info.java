/** How large one command may be, so that no entry of the log fills the heap or takes minutes. */
package baton.controller.apply.size;
